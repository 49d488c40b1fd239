# shellcheck shell=bash
# The steps of PlatformsTest's upgrade of Java, on a spare host that has the RPMs.
cd /etc/quorumfence || exit

# Only the copy trusts the receiver of alerts.
copy_java() {
    mkdir -p /usr/lib/jvm/old
    (cd "$1" && find -L bin conf lib release -type f ! -name src.zip -exec cp -L --parents -t /usr/lib/jvm/old {} +)
    ln -s /usr/lib/jvm/old/bin/java java
    openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=receiver -addext subjectAltName=IP:127.0.0.1 \
        -keyout /run/receiver.key -out /run/receiver.pem
    /usr/lib/jvm/old/bin/keytool -importcert -cacerts -storepass changeit -noprompt -file /run/receiver.pem
}

configure() {
    qf-agent keys /run/keys h1 h2 coordinator
    cp -r /run/keys/{h1,coordinator}/. .
    install -d -o quorumfence /run/quorumfence-coordinator /var/lib/quorumfence/coordinator
    chown quorumfence tls/coordinator.key
    cat >agent.yaml <<END
{cell: one, host: h1, watchdog: {kind: none}, planes: [a],
 alerts: {webhook: {url: 'https://127.0.0.1:8443/', tokenFile: /run/token}},
 members: [{host: h1, addresses: {a: 127.0.0.1}}, {host: h2, addresses: {a: 127.0.0.2}}],
 storages: [{id: s1, path: /run/s1, mount: /run}], libvirt: {uri: 'test:///default'},
 security: {macKeyFile: $PWD/mac.key,
   tls: {ca: $PWD/tls/ca.pem, certificate: $PWD/tls/host.pem, key: $PWD/tls/host.key}}}
END
    cat >coordinator.yaml <<END
{cells: [{cell: one, agents: [{host: h1, url: 'https://127.0.0.1:7443'}, {host: h2, url: 'https://127.0.0.2:7443'}]}],
 security: {tls: {ca: $PWD/tls/ca.pem, certificate: $PWD/tls/coordinator.pem, key: $PWD/tls/coordinator.key}}}
END
}

await() {
    until "$@"; do
        [ $SECONDS -lt 55 ] || { tail /run/*.log; exit 1; }
        sleep 0.5
    done
}

line() { sed -z 's/\\\n *//g' "/usr/lib/systemd/system/quorumfence-$1.service" | sed -n "s/^$2=[-+]*//p"; }
listens() { ss -ltn | grep -q ":$1 "; }

start() { # UNIT USER PORT
    sh -c "$(line "$1" ExecStartPre)"
    setpriv --reuid "$2" sh -c "$(line "$1" ExecStart)" >"/run/$1.log" 2>&1 &
    await listens "$3"
}

# The missing storage has raised an alert, but the agent sends nothing until it can read its token.
first_alert() {
    sleep 60 2>&- | openssl s_server -quiet -accept 127.0.0.1:8443 -cert /run/receiver.pem -key /run/receiver.key \
        >/run/receiver.log 2>&1 &
    await listens 8443
    echo token >/run/token
    await grep '"state"' /run/receiver.log
}
