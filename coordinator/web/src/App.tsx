import { useState } from "preact/hooks";
import { setToken, token, withQuery } from "./api";
import { type Live, useLive } from "./live";
import type { Cell, Viewer } from "./model";
import { link, useRoute } from "./route";
import { History } from "./views/History";
import { Incidents } from "./views/Incidents";
import { HostsView, Overview } from "./views/Overview";
import { Shadow } from "./views/Shadow";
import { SignIn } from "./views/SignIn";
import { Verdict } from "./views/Verdict";
import { Vms } from "./views/Vms";
import { VmStory } from "./views/VmStory";

const VIEWS = {
    overview: "Overview",
    hosts: "Hosts",
    vms: "VMs",
    incidents: "Incidents",
    history: "History",
    shadow: "Shadow mode",
};

export function App() {
    const [session, setSession] = useState(0);
    const live = useLive(new URLSearchParams(location.search).get("cell"), session);
    const signIn = (secret: string) => {
        setToken(secret);
        setSession(session + 1);
    };
    if (live.status === "signed-out") return <SignIn error={token() && live.error} onToken={signIn} />;
    const isLive = live.status === "live";
    return (
        <>
            <Header live={live} onSignOut={() => signIn("")} />
            <main>
                <Verdict live={live} />
                <div class={isLive ? "stack" : "stack stale"}>
                    {live.cell && (
                        <View
                            cell={live.cell}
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

function Header({ live: { cell, caller }, onSignOut }: { live: Live; onSignOut: () => void }) {
    const { view } = useRoute();
    return (
        <header>
            <strong>Quorumfence</strong>
            <nav aria-label="Views">
                {Object.entries(VIEWS).map(([id, name]) => (
                    <a key={id} href={link(id)} aria-current={id === view && "page"}>
                        {name}
                    </a>
                ))}
            </nav>
            {cell && (
                <label>
                    Cell{" "}
                    <select
                        value={cell.cell}
                        onChange={(event) => location.assign(withQuery("", { cell: event.currentTarget.value }))}
                    >
                        {cell.cells.map((name) => (
                            <option key={name}>{name}</option>
                        ))}
                    </select>
                </label>
            )}
            {caller && (
                <span class="note">{caller.name ? `${caller.name} (${caller.role})` : "no authentication"}</span>
            )}
            {token() && <button onClick={onSignOut}>Sign out</button>}
        </header>
    );
}

function View(props: { cell: Cell; viewer: Viewer }) {
    const { view, query } = useRoute();
    const { cell } = props;
    const vm = query.get("vm");
    switch (view) {
        case "hosts":
            return <HostsView {...props} host={query.get("host")} />;
        case "vms":
            return vm ? <VmStory {...props} vm={vm} /> : <Vms {...props} host={query.get("host")} />;
        case "incidents":
            return <Incidents {...props} host={query.get("host")} atMs={Number(query.get("at"))} />;
        case "history":
            return <History cell={cell} host={query.get("host")} untilMs={query.get("until")} />;
        case "shadow":
            return <Shadow cell={cell} />;
        default:
            return <Overview {...props} />;
    }
}
