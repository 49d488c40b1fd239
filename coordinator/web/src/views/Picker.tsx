import { useLayoutEffect, useRef, useState } from "preact/hooks";

/** No name contains a line break. */
const NEW = "\n";

interface Props {
    id: string;
    chosen: string[];
    choices: string[];
    /** What an empty list means. */
    empty: string;
    /** The operator may also name a new group. */
    extensible?: boolean;
    onChange: (chosen: string[]) => void;
}

/** An ordered list of names, which grows from a menu. */
export function Picker({ id, chosen, choices, empty, extensible, onChange }: Props) {
    const [isNaming, setNaming] = useState(false);
    const add = (names: string[]) => names.length && onChange([...new Set([...chosen, ...names])]);
    const pick = (menu: HTMLSelectElement) => {
        if (menu.value === NEW) setNaming(true);
        else add([menu.value]);
        menu.value = "";
    };
    const name = (text: string) => {
        setNaming(false);
        add(text.split(/[,\s]+/).filter(Boolean));
    };
    return (
        <div class="picker">
            {chosen.map((one) => (
                <button
                    key={one}
                    type="button"
                    aria-label={`Remove ${one}`}
                    onClick={() => onChange(chosen.filter((other) => other !== one))}
                >
                    <bdi>{one}</bdi> ×
                </button>
            ))}
            {isNaming ? (
                <NewName id={id} onName={name} />
            ) : (
                <select id={id} onChange={(event) => pick(event.currentTarget)}>
                    <option value="">{chosen.length ? "Add…" : empty}</option>
                    {choices
                        .filter((one) => !chosen.includes(one))
                        .map((one) => (
                            <option key={one} value={one}>
                                {one}
                            </option>
                        ))}
                    {extensible && <option value={NEW}>New group…</option>}
                </select>
            )}
        </div>
    );
}

/** Enter takes the name and does not send the form. */
function NewName({ id, onName }: { id: string; onName: (text: string) => void }) {
    const box = useRef<HTMLInputElement>(null);
    useLayoutEffect(() => box.current?.focus(), []);
    const onKeyDown = (event: KeyboardEvent) => {
        if (event.key !== "Enter") return;
        event.preventDefault();
        box.current?.blur();
    };
    return (
        <input
            ref={box}
            id={id}
            placeholder="Name, then Enter"
            maxLength={64}
            autocapitalize="off"
            onKeyDown={onKeyDown}
            onBlur={(event) => onName(event.currentTarget.value)}
        />
    );
}
