import { useEffect, useRef } from "preact/hooks";

export function SignIn({ error, onToken }: { error?: string; onToken: (token: string) => void }) {
    const input = useRef<HTMLInputElement>(null);
    useEffect(() => {
        document.title = "Sign in · Quorumfence";
        input.current?.focus();
    }, []);
    const submit = (event: Event) => {
        event.preventDefault();
        onToken(input.current?.value.trim() ?? "");
    };
    return (
        <main>
            <form class="panel sign-in" onSubmit={submit}>
                <h1>Quorumfence</h1>
                <label>
                    Token{" "}
                    <input
                        ref={input}
                        type="password"
                        required
                        pattern="\s*[!-~]+\s*"
                        autocomplete="current-password"
                    />
                </label>
                {error && (
                    <p class="notice bad" role="alert">
                        Not signed in: {error}.
                    </p>
                )}
                <button class="primary">Sign in</button>
                <p class="note">
                    Create one on the coordinator's machine with <code>qf token create NAME --role read</code>.
                </p>
            </form>
        </main>
    );
}
