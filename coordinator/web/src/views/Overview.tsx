import { useEvents } from "../api";
import type { Cell } from "../model";
import { Panel } from "../parts";
import { Hosts } from "./Hosts";
import { Latency } from "./Latency";
import { Risks } from "./Risks";
import { Timeline } from "./Timeline";
import { Visibility } from "./Visibility";

export function Overview(props: { cell: Cell; mayOperate: boolean; anonymous: boolean }) {
    const { cell } = props;
    const events = useEvents(cell, { limit: 7 });
    return (
        <>
            <Risks risks={cell.risks} />
            <div class="columns">
                <div class="stack">
                    <Hosts {...props} />
                    <Latency cell={cell} />
                </div>
                <Panel title="Latest events">
                    <Timeline cell={cell} events={events} />
                </Panel>
            </div>
            <Visibility cell={cell} />
        </>
    );
}
