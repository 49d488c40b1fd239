import { useState } from "preact/hooks";
import { type Loaded, setToken, token, useTasks, withQuery } from "./api";
import { type Live, useLive } from "./live";
import type { Cell, Viewer } from "./model";
import { link, useRoute } from "./route";
import type { Task } from "./server";
import { History } from "./views/History";
import { Incidents } from "./views/Incidents";
import { HostsView, Overview } from "./views/Overview";
import { Shadow } from "./views/Shadow";
import { SignIn } from "./views/SignIn";
import { hasEnded, TasksView } from "./views/Tasks";
import { Verdict } from "./views/Verdict";
import { Vms } from "./views/Vms";
import { VmStory } from "./views/VmStory";

const ENDED_TASKS = 50;

const VIEWS = {
    overview: "Overview",
    hosts: "Hosts",
    vms: "VMs",
    tasks: "Tasks",
    incidents: "Incidents",
    history: "History",
    shadow: "Shadow",
};

export function App() {
    const [session, setSession] = useState(0);
    const live = useLive(new URLSearchParams(location.search).get("cell"), session);
    const tasks = useTasks(live.cell, ENDED_TASKS);
    const signIn = (secret: string) => {
        setToken(secret);
        setSession(session + 1);
    };
    if (live.status === "signed-out") return <SignIn error={token() && live.error} onToken={signIn} />;
    const isLive = live.status === "live";
    return (
        <>
            <Header
                live={live}
                openTasks={tasks.data?.filter((task) => !hasEnded(task)).length ?? 0}
                onSignOut={() => signIn("")}
            />
            <main>
                <Verdict live={live} />
                <div class={isLive ? "stack" : "stack stale"}>
                    {live.cell && (
                        <View
                            cell={live.cell}
                            tasks={tasks}
                            viewer={{
                                mayOperate: isLive && live.caller?.role === "operate",
                                anonymous: !live.caller?.name,
                            }}
                        />
                    )}
                </div>
            </main>
        </>
    );
}

function Header({ live, openTasks, onSignOut }: { live: Live; openTasks: number; onSignOut: () => void }) {
    const { cell, caller } = live;
    const { view } = useRoute();
    return (
        <header>
            <strong class="brand">Quorumfence</strong>
            <nav aria-label="Views">
                {Object.entries(VIEWS).map(([id, name]) => (
                    <a key={id} href={link(id)} aria-label={name} aria-current={id === view && "page"}>
                        {name}
                        {id === "tasks" && openTasks > 0 && <span class="count">{openTasks}</span>}
                    </a>
                ))}
            </nav>
            {cell && <CellChoice cell={cell} />}
            {caller && (
                <span class="note caller">{caller.name ? `${caller.name} (${caller.role})` : "no authentication"}</span>
            )}
            {token() && <button onClick={onSignOut}>Sign out</button>}
        </header>
    );
}

function CellChoice({ cell }: { cell: Cell }) {
    if (cell.cells.length === 1) return <strong class="cell">{cell.cell}</strong>;
    return (
        <select
            class="cell"
            aria-label="Cell"
            value={cell.cell}
            onChange={(event) => location.assign(withQuery("", { cell: event.currentTarget.value }))}
        >
            {cell.cells.map((name) => (
                <option key={name}>{name}</option>
            ))}
        </select>
    );
}

function View(props: { cell: Cell; viewer: Viewer; tasks: Loaded<Task[]> }) {
    const { view, query } = useRoute();
    const { cell } = props;
    const vm = query.get("vm");
    const host = query.get("host");
    switch (view) {
        case "hosts":
            return <HostsView {...props} host={host} />;
        case "vms":
            return vm ? <VmStory {...props} vm={vm} /> : <Vms {...props} host={host} />;
        case "tasks":
            return <TasksView {...props} />;
        case "incidents":
            return <Incidents {...props} host={host} atMs={Number(query.get("at"))} />;
        case "history":
            return <History cell={cell} host={host} kind={query.get("kind")} untilMs={query.get("until")} />;
        case "shadow":
            return <Shadow cell={cell} />;
        default:
            return <Overview {...props} />;
    }
}
