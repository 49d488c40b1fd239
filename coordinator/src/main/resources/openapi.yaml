openapi: 3.1.0
info:
  title: Quorumfence coordinator
  version: "1"
  summary: The start gate. May this VM, last on that host, start on this one?
  description: |
    Ask before you start a VM again elsewhere. The answer is ALLOW with a single-use permit, REFUSE with a stable reason
    code, or PENDING with a deadline; each carries the observations behind it. Redeem the permit on the destination's
    agent right before the start. Nothing but an ALLOW is ever answered with 200 or 201 here; many requests in one call
    are answered with 207 and a status each.

    If access is configured, each operation needs the role in its x-role, or a higher one: read, gate, operate. Any
    operation may then answer 401 unauthenticated, 403 forbidden or 429 rate-limited, and the authenticated name
    replaces the field by. A change that a browser sends for another site always gets 403 foreign-origin.
  license:
    name: Apache-2.0
    identifier: Apache-2.0
servers:
  - url: /
security:
  - token: []
  - certificate: []
paths:
  /v1/start-requests:
    post:
      operationId: askStart
      x-role: gate
      summary: Ask whether a VM may start
      description: |
        The request id is the idempotency key. ALLOW and an explicit cancel are sticky: the same id gets the same answer,
        from every coordinator. After REFUSE or PENDING the same id is evaluated again under the same resource. The same
        id for another VM, last host, destination or cell is refused with request-id-conflict. A caller that last read
        PENDING first gets a refusal that came since, if that is at most 10 s old.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/StartRequest"}
      responses:
        "201":
          description: ALLOW
          headers: {Location: {$ref: "#/components/headers/Location"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Allow"}}}
        "202":
          description: PENDING; look again at Location, or ask with wait
          headers: {Location: {$ref: "#/components/headers/Location"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Pending"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "409":
          description: REFUSE, or the ask itself was turned away (request-id-conflict, cancelled)
          content: {application/problem+json: {schema: {$ref: "#/components/schemas/Refuse"}}}
        "413": {$ref: "#/components/responses/Problem"}
        "415": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
  /v1/start-requests/batch:
    post:
      operationId: askStarts
      x-role: gate
      summary: Ask for many VMs at once
      description: |
        Each is a request of its own, with its own id, answer and priority; post the same list again to see how they go
        on. At most so many VMs start at a time as the coordinator's throttle allows, the higher priority first; the
        others are PENDING with reason throttled and their place.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Batch"}
      responses:
        "207":
          description: The answer to each, with the status it would have had alone
          content: {application/json: {schema: {$ref: "#/components/schemas/Answers"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "415": {$ref: "#/components/responses/Problem"}
  /v1/start-requests/{id}:
    parameters:
      - {$ref: "#/components/parameters/RequestId"}
    get:
      operationId: lookAtRequest
      x-role: read
      summary: The answer of a request as it stands; evaluates nothing anew
      parameters:
        - name: wait
          in: query
          description: Hold the answer until it is not PENDING, at most this long
          schema: {$ref: "#/components/schemas/Wait"}
      responses:
        "200":
          description: ALLOW
          content: {application/json: {schema: {$ref: "#/components/schemas/Allow"}}}
        "202":
          description: PENDING
          content: {application/json: {schema: {$ref: "#/components/schemas/Pending"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409":
          description: REFUSE or CANCELLED
          content: {application/problem+json: {schema: {$ref: "#/components/schemas/Refuse"}}}
    delete:
      operationId: cancelRequest
      x-role: gate
      summary: Take a request back; ends its permit, unless that is redeemed
      responses:
        "200":
          description: CANCELLED, for good
          content: {application/json: {schema: {type: object}}}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
  /v1/start-requests/{id}/events:
    parameters:
      - {$ref: "#/components/parameters/RequestId"}
    get:
      operationId: followRequest
      x-role: read
      summary: The answers of a request as server-sent events, until the final one
      responses:
        "200":
          description: Events named verdict, their data as the other answers have it
          content: {text/event-stream: {schema: {type: string}}}
        "404": {$ref: "#/components/responses/Problem"}
  /v1/fence-requests:
    post:
      operationId: askFence
      x-role: gate
      summary: Ask whether a host's VMs, or one of them, are proven stopped
      description: |
        Needs no destination, writes no permit and starts no fencing. The same request id continues a PENDING request
        and repeats an ALLOW for as long as its proof covers the host. Otherwise the request is judged again.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/FenceRequest"}}}
      responses:
        "201": {$ref: "#/components/responses/FenceAllow"}
        "202": {$ref: "#/components/responses/FencePending"}
        "409": {$ref: "#/components/responses/FenceRefuse"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/fence-requests/{id}:
    parameters:
      - {$ref: "#/components/parameters/RequestId"}
    get:
      operationId: lookAtFenceRequest
      summary: The answer to a fence request; an ALLOW is checked again
      parameters:
        - {name: wait, in: query, schema: {$ref: "#/components/schemas/Wait"}}
      responses:
        "200": {$ref: "#/components/responses/FenceAllow"}
        "202": {$ref: "#/components/responses/FencePending"}
        "409": {$ref: "#/components/responses/FenceRefuse"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/hosts:
    get:
      operationId: listHosts
      x-role: read
      summary: All cells and hosts, with a verdict first
      responses:
        "200":
          description: What each host says of itself, and who sees it
          content: {application/json: {schema: {$ref: "#/components/schemas/Hosts"}}}
  /v1/hosts/{host}:
    parameters:
      - name: host
        in: path
        required: true
        schema: {$ref: "#/components/schemas/HostName"}
    get:
      operationId: showHost
      x-role: read
      summary: One host with all evidence
      parameters:
        - name: cell
          in: query
          description: Needed only when several cells have a host of this name
          schema: {$ref: "#/components/schemas/CellId"}
      responses:
        "200":
          description: The host
          content: {application/json: {schema: {$ref: "#/components/schemas/Host"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
  /v1/hosts/{host}/release:
    parameters:
      - name: host
        in: path
        required: true
        schema: {$ref: "#/components/schemas/HostName"}
    post:
      operationId: releaseHost
      x-role: operate
      summary: Lets a fenced host that waits for an operator (rejoin is operator) take VMs again
      parameters:
        - name: cell
          in: query
          description: Needed only when several cells have a host of this name
          schema: {$ref: "#/components/schemas/CellId"}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/Release"}}}
      responses:
        "200":
          description: The host may take VMs again
          content: {application/json: {schema: {$ref: "#/components/schemas/Released"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
  /v1/recovery:
    get:
      operationId: showRecovery
      x-role: read
      summary: What automatic recovery does about each VM
      parameters:
        - {name: cell, in: query, schema: {$ref: "#/components/schemas/CellId"}}
      responses:
        "200":
          description: The current state
          content: {application/json: {schema: {$ref: "#/components/schemas/Recovery"}}}
  /v1/plan:
    get:
      operationId: planLoss
      x-role: read
      summary: Where the VMs of a host would restart
      parameters:
        - {name: lose, in: query, required: true, schema: {type: string}}
        - {name: cell, in: query, schema: {$ref: "#/components/schemas/CellId"}}
      responses:
        "200":
          description: The current state
          content: {application/json: {schema: {$ref: "#/components/schemas/LossPlan"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
  /v1/hosts/{host}/drain:
    post:
      operationId: drainHost
      x-role: operate
      summary: Live-migrate a host's VMs away and keep the host out of placement
      parameters:
        - {name: host, in: path, required: true, schema: {type: string}}
        - {name: cell, in: query, schema: {$ref: "#/components/schemas/CellId"}}
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/DrainChange"}}}
      responses:
        "200":
          description: An agent has the change
          content: {application/json: {schema: {$ref: "#/components/schemas/DrainState"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
  /v1/hosts/{host}/resume:
    post:
      operationId: resumeHost
      x-role: operate
      summary: Put a drained host back into placement
      parameters:
        - {name: host, in: path, required: true, schema: {type: string}}
        - {name: cell, in: query, schema: {$ref: "#/components/schemas/CellId"}}
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/DrainChange"}}}
      responses:
        "200":
          description: An agent has the change
          content: {application/json: {schema: {$ref: "#/components/schemas/DrainState"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
  /v1/vms/{vm}/policy:
    get:
      operationId: showVmPolicy
      x-role: read
      summary: A VM's recovery policy
      parameters:
        - {name: vm, in: path, required: true, schema: {type: string}}
        - {name: cell, in: query, schema: {$ref: "#/components/schemas/CellId"}}
      responses:
        "200":
          description: The current state
          content: {application/json: {schema: {$ref: "#/components/schemas/VmWithPolicy"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
    post:
      operationId: setVmPolicy
      x-role: operate
      summary: Change the given fields of a VM's recovery policy
      parameters:
        - {name: vm, in: path, required: true, schema: {type: string}}
        - {name: cell, in: query, schema: {$ref: "#/components/schemas/CellId"}}
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/VmPolicy"}}}
      responses:
        "200":
          description: An agent has the change
          content: {application/json: {schema: {$ref: "#/components/schemas/VmWithPolicy"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
  /v1/vms/{vm}/retry:
    post:
      operationId: retryVm
      x-role: operate
      summary: Clear a VM's crashes and failed starts, or force a held VM to start
      description: |
        Without force, a hold other than newer-overlay is refused with its own code: catalog-behind, block-job or
        definition-gone. With force, a VM that is not down is refused with vm-not-down, and an agent of this release
        must answer. A VM that is stopped or has no catalog entry is refused with no-definition.
      parameters:
        - {name: vm, in: path, required: true, schema: {type: string}}
        - {name: cell, in: query, schema: {$ref: "#/components/schemas/CellId"}}
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/Retry"}}}
      responses:
        "200":
          description: An agent has the change
          content: {application/json: {schema: {$ref: "#/components/schemas/VmWithPolicy"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
  /v1/vms/{vm}/forget:
    post:
      operationId: forgetVm
      x-role: operate
      summary: Stop trying to restart a VM that is down
      description: |
        Deletes no definition or disk. Refused with vm-not-down, vm-stopped or no-definition. An agent of this release
        must answer.
      parameters:
        - {name: vm, in: path, required: true, schema: {type: string}}
        - {name: cell, in: query, schema: {$ref: "#/components/schemas/CellId"}}
      requestBody:
        content: {application/json: {schema: {type: object, additionalProperties: false}}}
      responses:
        "200":
          description: An agent has the change
          content: {application/json: {schema: {$ref: "#/components/schemas/VmWithPolicy"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
  /v1/hosts/{host}/evacuations:
    parameters:
      - name: host
        in: path
        required: true
        schema: {$ref: "#/components/schemas/HostName"}
    post:
      operationId: evacuateHost
      x-role: gate
      summary: Ask for all VMs of a lost host
      description: |
        The VMs are those in the newest beats of the host's newest life, and those whose permit for it stands in the
        record. A list that was cut, or that nobody has read, is refused by name (vm-list-cut, vm-list-unknown); then
        name the VMs. A host whose agent answers has not lost its VMs (host-answers).
      parameters:
        - name: cell
          in: query
          description: Needed only when several cells have a host of this name
          schema: {$ref: "#/components/schemas/CellId"}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/Evacuation"}}}
      responses:
        "207":
          description: The answer to each VM's request
          content: {application/json: {schema: {$ref: "#/components/schemas/Answers"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
  /v1/hosts/{host}/confirm-dead:
    parameters:
      - name: host
        in: path
        required: true
        schema: {$ref: "#/components/schemas/HostName"}
    post:
      operationId: confirmDead
      x-role: operate
      summary: An operator says that one life of a host is dead
      description: |
        Told to every agent that answers. Suspicion, second opinions, claim, mailbox and promises are as ever; the word
        takes the place of the proof alone (rung operator, level VMS_GONE). Whether it led to a proof, the host's claims
        show. Refused while any agent sees the host.
      parameters:
        - name: cell
          in: query
          description: Needed only when several cells have a host of this name
          schema: {$ref: "#/components/schemas/CellId"}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/ConfirmDead"}}}
      responses:
        "202":
          description: At least one agent has taken the word
          content: {application/json: {schema: {$ref: "#/components/schemas/ConfirmTaken"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
  /v1/members/{host}:
    parameters:
      - name: host
        in: path
        required: true
        schema: {$ref: "#/components/schemas/HostName"}
    post:
      operationId: changeMember
      x-role: operate
      summary: Let a host join a running cell, or take one out of it
      description: |
        A new host counts once it has joined. One that is removed gets no VM from then on, and is out once its agent says
        that it has none; nothing is stopped for it.
      parameters:
        - name: cell
          in: query
          description: Needed only when the coordinator has several cells
          schema: {$ref: "#/components/schemas/CellId"}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/MemberWish"}}}
      responses:
        "200":
          description: Where the host stands now
          content: {application/json: {schema: {$ref: "#/components/schemas/Membership"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
  /v1/vms/classes:
    get:
      operationId: listClasses
      x-role: read
      summary: The VMs of another class than protected
      responses:
        "200":
          description: By cell; every other VM is protected
          content: {application/json: {schema: {$ref: "#/components/schemas/VmClasses"}}}
  /v1/vms/{vm}/class:
    parameters:
      - name: vm
        in: path
        required: true
        schema: {$ref: "#/components/schemas/VmName"}
    post:
      operationId: changeClass
      x-role: operate
      summary: Take a VM out of protection, or put it back
      description: |
        An ignored VM is not stopped when its host ends, and gets no permit. Protection comes back once every host that
        may leave the VM alone has heard.
      parameters:
        - name: cell
          in: query
          description: Needed only when the coordinator has several cells
          schema: {$ref: "#/components/schemas/CellId"}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/ClassWish"}}}
      responses:
        "200":
          description: The class as the record has it
          content: {application/json: {schema: {$ref: "#/components/schemas/VmClass"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
  /v1/permits/{permit}/end:
    parameters:
      - name: permit
        in: path
        required: true
        schema: {type: integer, minimum: 1}
    post:
      operationId: endPermit
      x-role: gate
      summary: End a permit whose VM did not start
      description: |
        Asks the agent of its destination. A redeemed permit ends only for a caller who vouches with idle that nobody
        starts its VM there, and once a complete list of that host shows the VM gone.
      parameters:
        - name: cell
          in: query
          description: Needed only when the coordinator has several cells
          schema: {$ref: "#/components/schemas/CellId"}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/EndWish"}}}
      responses:
        "200":
          description: It has ended
          content: {application/json: {schema: {type: object, required: [permit], properties: {permit: {type: object}}}}}
        "202":
          description: Taken; it ends when the destination sees that the VM is not there. Ask again to see
          content: {application/json: {schema: {type: object, required: [id, detail]}}}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
  /v1/permits/{permit}/redeem:
    post:
      operationId: redeemPermit
      x-role: gate
      summary: Redeem a permit at its destination's agent, right before the start
      description: Start the VM only after 200. Repeating the call is safe; repeat it after 503.
      parameters:
        - {name: permit, in: path, required: true, schema: {type: integer, minimum: 1}}
        - {name: cell, in: query, schema: {$ref: "#/components/schemas/CellId"}}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [vm]
              properties: {vm: {$ref: "#/components/schemas/VmId"}}
      responses:
        "200":
          description: The permit, in stage REDEEMED
          content: {application/json: {schema: {type: object, required: [permit]}}}
        "400": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
  /v1/whoami:
    get:
      operationId: whoami
      x-role: read
      summary: The caller's name and role
      responses:
        "200":
          description: Without authentication the name is null and the role is operate
          content: {application/json: {schema: {type: object, required: [name, role]}}}
  /v1/audit:
    get:
      operationId: listCalls
      x-role: read
      summary: Who asked for each change, newest first
      parameters:
        - {$ref: "#/components/parameters/Limit"}
        - name: role
          in: query
          description: Only calls to operations with this x-role
          schema: {type: string, enum: [read, gate, operate]}
      responses:
        "200":
          description: A call's status is 0 if the caller hung up before the answer
          content:
            application/json:
              schema:
                type: object
                required: [calls]
                properties:
                  calls:
                    type: array
                    items: {type: object, required: [seq, at, by, authenticated, address, call, status, why]}
        "400": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
  /:
    get:
      operationId: livePage
      x-role: public
      security: []
      summary: The live page; it holds no data and asks for a token
      responses:
        "200": {description: The page, content: {text/html: {schema: {type: string}}}}
        "404": {$ref: "#/components/responses/Problem"}
  /assets/{file}:
    get:
      operationId: livePageFile
      x-role: public
      security: []
      summary: The page's script, style sheet and icon
      parameters:
        - {name: file, in: path, required: true, schema: {type: string}}
      responses:
        "200": {description: The file}
        "404": {$ref: "#/components/responses/Problem"}
  /v1/live:
    get:
      operationId: followCell
      x-role: read
      summary: One cell as server-sent events, every second
      description: The format serves the live page and may change with it. Other programs should read /v1/hosts.
      parameters:
        - {name: cell, in: query, description: The first cell by default, schema: {type: string}}
      responses:
        "200":
          description: Events named vms, latency and state. The stream ends when the token is revoked
          content: {text/event-stream: {schema: {type: string}}}
        "404": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
  /v1/events:
    get:
      operationId: listEvents
      x-role: read
      summary: What this coordinator saw and decided, newest first
      parameters:
        - {$ref: "#/components/parameters/Limit"}
        - {name: cell, in: query, schema: {$ref: "#/components/schemas/CellId"}}
        - {name: host, in: query, description: For events of a VM its last host, schema: {type: string}}
        - {name: vm, in: query, schema: {$ref: "#/components/schemas/VmId"}}
        - name: kind
          in: query
          schema:
            enum: [host-down, suspected, claim, fenced, host-up, alert, alert-cleared, vm-moved,
                   pending, allow, refuse, cancelled, cloudstack]
        - {name: sinceMs, in: query, description: Inclusive Unix time, schema: {type: integer, minimum: 0}}
        - {name: untilMs, in: query, description: Inclusive Unix time, schema: {type: integer, minimum: 0}}
      responses:
        "200":
          description: The events
          content:
            application/json:
              schema:
                type: object
                required: [events]
                properties:
                  events:
                    type: array
                    items: {type: object, required: [id, atMs, cell, kind, host, vm, text, code, destination, evidence]}
        "400": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
  /v1/shadow:
    get:
      operationId: showWithheldActions
      x-role: read
      summary: What each agent would have done but for shadow mode, a cooldown or being disarmed
      parameters:
        - {name: cell, in: query, schema: {$ref: "#/components/schemas/CellId"}}
      responses:
        "200":
          description: cells[].hosts[].withheld has at, what and why of the newest 100 since the agent started
          content: {application/json: {schema: {type: object, required: [cells]}}}
  /v1/cloudstack:
    get:
      operationId: checkCloudStack
      x-role: read
      summary: Checks the credentials, the mapping of hosts and the settings of each cell's CloudStack
      description: Asks the management server anew. A cell without a cloudstack section is left out.
      parameters:
        - {name: cell, in: query, schema: {$ref: "#/components/schemas/CellId"}}
      responses:
        "200":
          description: cells[].findings has level (OK, NOTE, WARN or FAIL), check, text and remedy
          content: {application/json: {schema: {type: object, required: [cells]}}}
  /v1/hook:
    get:
      operationId: showHook
      x-role: read
      summary: Whether libvirt starts VMs under claims only, host by host
      description: Asked of every agent anew. The promise is in force in a cell once every host enforces.
      parameters:
        - name: cell
          in: query
          schema: {$ref: "#/components/schemas/CellId"}
      responses:
        "200":
          description: By cell and host
          content: {application/json: {schema: {$ref: "#/components/schemas/HookPage"}}}
  /v1/power:
    get:
      operationId: showPower
      x-role: read
      summary: What the fence devices of the hosts said last
      description: Every agent's newest look at the devices of all hosts (power.check). Nothing is switched or asked anew.
      parameters:
        - name: cell
          in: query
          schema: {$ref: "#/components/schemas/CellId"}
      responses:
        "200":
          description: By cell and by the host that asked
          content: {application/json: {schema: {$ref: "#/components/schemas/PowerPage"}}}
  /v1/decisions:
    get:
      operationId: listDecisions
      x-role: read
      summary: The newest answers of the history, newest first
      parameters:
        - name: limit
          in: query
          schema: {type: integer, minimum: 1, maximum: 1000, default: 50}
      responses:
        "200":
          description: One entry for each change of an answer
          content: {application/json: {schema: {$ref: "#/components/schemas/Decisions"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
  /health:
    get:
      operationId: health
      x-role: public
      security: []
      summary: Whether the coordinator works; says nothing about any host
      responses:
        "200":
          description: It works
          content: {application/json: {schema: {type: object}}}
        "503":
          description: The gate has stopped after a fault
          content: {application/json: {schema: {type: object}}}
  /metrics:
    get:
      operationId: metrics
      x-role: read
      summary: Metrics for Prometheus
      responses:
        "200":
          description: Prometheus text
          content: {text/plain: {schema: {type: string}}}
  /openapi.yaml:
    get:
      operationId: contractYaml
      x-role: public
      security: []
      summary: This contract
      responses:
        "200":
          description: The contract
          content: {application/yaml: {schema: {type: string}}}
  /openapi.json:
    get:
      operationId: contractJson
      x-role: public
      security: []
      summary: This contract as JSON
      responses:
        "200":
          description: The contract
          content: {application/json: {schema: {type: object}}}
components:
  securitySchemes:
    token: {type: http, scheme: bearer, description: Made by qf token create}
    certificate: {type: mutualTLS, description: Signed by access.clientCa and listed in access.clients}
  parameters:
    Limit:
      name: limit
      in: query
      schema: {type: integer, minimum: 1, maximum: 1000, default: 50}
    RequestId:
      name: id
      in: path
      required: true
      schema: {$ref: "#/components/schemas/RequestId"}
  headers:
    Location:
      description: The request's resource
      schema: {type: string}
  responses:
    Problem:
      description: A problem as RFC 9457 has it
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    FenceAllow:
      description: ALLOW
      content: {application/json: {schema: {$ref: "#/components/schemas/FenceAnswer"}}}
    FencePending:
      description: PENDING
      content: {application/json: {schema: {$ref: "#/components/schemas/FenceAnswer"}}}
    FenceRefuse:
      description: REFUSE, with the fields of FenceAnswer too; or request-id-conflict
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Refuse"}}}
  schemas:
    HostName: {type: string, description: "A host's id, configured address or alias"}
    VmName: {type: string, description: "A VM's UUID, with or without dashes, or its unique libvirt name"}
    FenceRequest:
      type: object
      additionalProperties: false
      required: [host]
      properties:
        host: {$ref: "#/components/schemas/HostName"}
        vm: {$ref: "#/components/schemas/VmName"}
        cell: {$ref: "#/components/schemas/CellId"}
        requestId: {$ref: "#/components/schemas/RequestId"}
        wait: {$ref: "#/components/schemas/Wait"}
    FenceAnswer:
      type: object
      required: [id, round, host, verdict, reason, detail, evidence]
      properties:
        id: {$ref: "#/components/schemas/RequestId"}
        round: {type: integer}
        cell: {type: [string, "null"]}
        host: {$ref: "#/components/schemas/HostId"}
        vm: {type: [string, "null"], format: uuid}
        verdict: {enum: [ALLOW, REFUSE, PENDING]}
        reason: {type: string, description: the codes of a start request}
        level: {enum: [HOST_GONE, VMS_GONE, VM_ABSENT], description: what an ALLOW proves}
        hooksEnforce: {type: boolean, description: every host that is not proven gone answers and enforces the hook}
        detail: {type: string}
        evidence: {type: array, items: {$ref: "#/components/schemas/Evidence"}}
        decidedInMs: {type: integer}
        awaiting: {type: string}
        deadlineInMs: {type: integer}
    Failover:
      type: object
      required: [survives, survivesAtOnce, expectedMs, storageRoundMs, limit]
      properties:
        survives:
          type: integer
          description: |
            Further host failures, one after the other, that need no operator. Where recovery is on, every VM whose risk
            is not accepted must also find a host.
        survivesAtOnce: {type: integer}
        expectedMs: {type: [integer, "null"], description: estimate from a power loss to ALLOW}
        storageRoundMs: {type: integer, description: recent peak of one round on a storage majority}
        limit: {type: string, description: why survives is not higher}
    Risks:
      type: object
      description: Running VMs that would not come back after the loss of their host. All zero where recovery is off
      required: [atRisk, accepted, byOlderAgents, vms]
      properties:
        atRisk: {type: integer}
        accepted: {type: integer, description: Further VMs whose policy accepts the risk}
        byOlderAgents: {type: integer, description: Other VMs that are placed by the rule of older agents}
        vms:
          type: array
          description: The first 50 at risk, by name; /v1/recovery has all
          items: {$ref: "#/components/schemas/VmOutlook"}
    Retry:
      type: object
      additionalProperties: false
      properties:
        force: {type: boolean, description: "Start the VM as the catalog has it, although that may be out of date"}
    VmId:
      type: string
      format: uuid
      description: libvirt UUID
    HostId:
      type: string
      pattern: "^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$"
    CellId:
      type: string
      pattern: "^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$"
    RequestId:
      type: string
      pattern: "^[A-Za-z0-9][A-Za-z0-9._:-]{0,63}$"
    Wait:
      type: string
      description: A whole number and ms, s or m; at most 60s
      examples: [20s]
    VmPolicy:
      type: object
      additionalProperties: false
      properties:
        restart: {type: boolean}
        priority: {type: integer, minimum: -1000, maximum: 1000}
        hosts: {type: array, items: {type: string}, description: Allowed hosts; empty for any}
        apart: {type: array, items: {type: string}, description: Keep-apart groups}
        maxRestarts: {type: integer, minimum: 0, maximum: 1000}
        acceptRisk:
          type: boolean
          description: The cell is healthy although the VM would not come back. Needs an agent of this release
        after:
          type: array
          maxItems: 64
          items: {type: string}
          description: Names or UUIDs of the VMs that must be ready before this one restarts. A cycle is refused
        afterTimeout: {type: string, examples: [5m], description: How long the VM waits for them}
        ready:
          type: string
          examples: [agent, 30s]
          description: The VM is ready when its guest agent answers, or this long after its start
        resetAfter:
          type: string
          examples: ["off", 2m]
          description: Reset the guest when its guest agent is silent and it does no I/O for this long; at least 30s
        reset: {type: boolean, writeOnly: true, description: First drop what operators have set}
    VmWithPolicy:
      type: object
      required: [vm]
      properties:
        vm: {$ref: "#/components/schemas/VmId"}
        policy: {$ref: "#/components/schemas/VmPolicy"}
    VmOutlook:
      type: object
      required: [vm, name, host, state, code, detail]
      properties:
        vm: {$ref: "#/components/schemas/VmId"}
        name: {type: string}
        host: {$ref: "#/components/schemas/HostId"}
        state: {type: string, enum: [running, waiting, starting, migrating, blocked, held, left-alone]}
        destination: {$ref: "#/components/schemas/HostId"}
        code: {type: string, description: "Of a running VM: empty, at-risk, risk-accepted or older-agent"}
        detail: {type: string}
        memoryMiB: {type: integer}
        policy: {$ref: "#/components/schemas/VmPolicy"}
    Recovery:
      type: object
      required: [cells]
      properties:
        cells:
          type: array
          items:
            type: object
            required: [cell, mode, current, drained, vms]
            properties:
              cell: {$ref: "#/components/schemas/CellId"}
              mode: {type: string, enum: ["off", manual, restart]}
              current: {type: boolean, description: False while the planner waits for the agents}
              drained:
                type: array
                items:
                  type: object
                  properties:
                    host: {type: string}
                    by: {type: string}
                    why: {type: string}
                    shutOff:
                      type: array
                      items: {type: string}
                      description: |
                        Names of the shut-off VMs that stay behind. Absent until the host's agent knows of the drain,
                        and for an older or a silent agent.
              vms: {type: array, items: {$ref: "#/components/schemas/VmOutlook"}}
    LossPlan:
      type: object
      required: [lose, fits, vms]
      properties:
        lose: {$ref: "#/components/schemas/HostId"}
        fits: {type: boolean, description: "About all VMs, also those whose risk is accepted"}
        vms: {type: array, items: {$ref: "#/components/schemas/VmOutlook"}}
    DrainChange:
      type: object
      additionalProperties: false
      properties:
        by: {type: string, minLength: 1, maxLength: 200}
        why: {type: string, maxLength: 200}
    DrainState:
      type: object
      required: [cell, host, drained]
      properties:
        cell: {$ref: "#/components/schemas/CellId"}
        host: {$ref: "#/components/schemas/HostId"}
        drained: {type: boolean}
    MemberWish:
      type: object
      additionalProperties: false
      required: [wish, by, why]
      properties:
        wish: {type: string, enum: [add, remove]}
        off: {type: boolean, description: A host that is removed is switched off and will not come back}
        by: {type: string, minLength: 1, maxLength: 60}
        why: {type: string, minLength: 1, maxLength: 200}
    Membership:
      type: object
      required: [host, state, hosts, survivesAtOnce]
      properties:
        host: {$ref: "#/components/schemas/HostId"}
        state: {type: string, enum: [expected, member, leaving, removed]}
        hosts: {type: integer, description: How many the cell has once this is done}
        survivesAtOnce: {type: integer, description: How many of them may be lost at the same instant}
    ClassWish:
      type: object
      additionalProperties: false
      required: [class, by, why]
      properties:
        class: {type: string, enum: [ignore, protected]}
        by: {type: string, minLength: 1, maxLength: 32}
        why: {type: string, minLength: 1, maxLength: 80}
    EndWish:
      type: object
      additionalProperties: false
      required: [by]
      properties:
        by: {type: string, minLength: 1, maxLength: 200}
        idle: {type: boolean, default: false}
    VmClass:
      type: object
      required: [vm, class, awaited]
      properties:
        vm: {type: string, format: uuid}
        class: {type: string, enum: [ignore, leaving, protected]}
        awaited: {type: array, items: {$ref: "#/components/schemas/HostId"}}
    VmClasses:
      type: object
      required: [cells]
      properties:
        cells:
          type: array
          items:
            type: object
            required: [cell, known, notProtected, bestEffort]
            properties:
              cell: {$ref: "#/components/schemas/CellId"}
              known: {type: boolean, description: Whether some agent has shown the record}
              notProtected:
                type: array
                items:
                  type: object
                  required: [vm, class, by, why, awaited]
                  properties:
                    vm: {type: string, format: uuid}
                    class: {type: string, enum: [ignore, leaving]}
                    by: {type: string}
                    why: {type: string}
                    awaited: {type: array, items: {$ref: "#/components/schemas/HostId"}}
              bestEffort:
                type: array
                description: |
                  Protected like all others; their definitions ask to start after them when starts have to wait. As this
                  coordinator last saw them.
                items:
                  type: object
                  required: [vm, host]
                  properties:
                    vm: {type: string, format: uuid}
                    host: {$ref: "#/components/schemas/HostId"}
    HookPage:
      type: object
      required: [cells]
      properties:
        cells:
          type: array
          items:
            type: object
            required: [cell, inForce, hosts]
            properties:
              cell: {$ref: "#/components/schemas/CellId"}
              inForce: {type: boolean, description: Every host answers and enforces}
              hosts:
                type: array
                items:
                  type: object
                  required: [host, answers]
                  properties:
                    host: {$ref: "#/components/schemas/HostId"}
                    answers: {type: boolean, description: Whether its agent does; without it there is trouble alone}
                    trouble: {type: string, description: Why it does not do what its mode says; empty if it does}
                    mode: {type: string, enum: ["off", warn, enforce]}
                    enforces: {type: boolean}
                    installed: {type: array, items: {type: string}, description: Where libvirt finds it}
                    allowed: {type: integer, description: Starts and arrivals since the agent started}
                    refused: {type: integer, description: The same; in mode warn they went on}
                    refusals:
                      type: array
                      description: The newest 200, newest first
                      items:
                        type: object
                        required: [vm, why, agoMs]
                        properties:
                          vm: {type: string, format: uuid}
                          why: {type: string, description: A code and its explanation}
                          agoMs: {type: integer}
    PowerPage:
      type: object
      required: [cells]
      properties:
        cells:
          type: array
          items:
            type: object
            required: [cell, hosts]
            properties:
              cell: {$ref: "#/components/schemas/CellId"}
              hosts:
                type: array
                items:
                  type: object
                  required: [host, answers]
                  properties:
                    host: {$ref: "#/components/schemas/HostId"}
                    answers: {type: boolean, description: Whether its agent does}
                    trouble: {type: string}
                    devices:
                      type: array
                      items:
                        type: object
                        required: [host, ok, power, detail, agoMs]
                        properties:
                          host: {$ref: "#/components/schemas/HostId"}
                          ok: {type: boolean, description: "Programs, parameters and devices are as they should be"}
                          power: {type: string, description: "on, off, or why neither is known"}
                          detail: {type: string}
                          agoMs: {type: integer}
    Release:
      type: object
      additionalProperties: false
      required: [by, why]
      properties:
        by: {type: string, minLength: 1, maxLength: 200, description: Who releases it; kept in the host's journal}
        why: {type: string, minLength: 1, maxLength: 200, description: The reason; kept in the host's journal}
    Released:
      type: object
      required: [host, released]
      properties:
        host: {$ref: "#/components/schemas/HostId"}
        released: {type: boolean, const: true}
    Batch:
      type: object
      additionalProperties: false
      required: [requests]
      properties:
        requests:
          type: array
          minItems: 1
          maxItems: 500
          items: {$ref: "#/components/schemas/StartRequest"}
          description: Without a wait of their own; every id once
        wait: {$ref: "#/components/schemas/Wait"}
    Evacuation:
      type: object
      additionalProperties: false
      properties:
        requestId:
          type: string
          maxLength: 27
          description: The requests are called this, a dot and the VM; one is made up when it is missing
        destinations:
          type: array
          maxItems: 64
          items: {$ref: "#/components/schemas/HostName"}
          description: The VMs are spread over these by their ids, so that asking again places them alike
        places: {type: object, additionalProperties: {$ref: "#/components/schemas/HostName"}, description: by VM}
        vms: {type: array, maxItems: 500, items: {$ref: "#/components/schemas/VmName"}, description: only these}
        priority: {$ref: "#/components/schemas/Priority"}
        priorities: {type: object, additionalProperties: {$ref: "#/components/schemas/Priority"}, description: by VM}
        siblings: {type: array, maxItems: 64, items: {$ref: "#/components/schemas/HostName"}}
        wait: {$ref: "#/components/schemas/Wait"}
    Answers:
      type: object
      required: [counts, results]
      properties:
        id: {type: string, description: of an evacuation}
        host: {$ref: "#/components/schemas/HostId"}
        vms: {type: integer}
        counts: {type: object, additionalProperties: {type: integer}, description: by verdict}
        results:
          type: array
          items:
            type: object
            required: [id, status, answer]
            properties:
              id: {$ref: "#/components/schemas/RequestId"}
              status: {enum: [201, 202, 409, 500, 503]}
              answer: {type: object, description: the body it would have had alone}
    Priority:
      type: integer
      minimum: -1000
      maximum: 1000
      default: 0
      description: Of requests that wait for their turn the higher one starts first
    ConfirmDead:
      type: object
      additionalProperties: false
      required: [host, counter, bootId, by, why]
      properties:
        host: {$ref: "#/components/schemas/HostName", description: the host of the path once more}
        counter: {type: integer, minimum: 1, description: the life that is meant, as the host's life shows it}
        bootId: {type: string, format: uuid}
        by: {type: string, minLength: 1, maxLength: 40, description: Who says so; stands in the record}
        why: {type: string, minLength: 1, maxLength: 120, description: What was seen; stands in the record}
        overrideStorm: {type: boolean, default: false, description: the storm guard shall not stand in the way}
    ConfirmTaken:
      type: object
      required: [host, counter, takenBy, refusedBy]
      properties:
        host: {$ref: "#/components/schemas/HostId"}
        counter: {type: integer}
        takenBy: {type: array, items: {$ref: "#/components/schemas/HostId"}}
        refusedBy: {type: array, items: {type: object}}
    StartRequest:
      type: object
      additionalProperties: false
      required: [vm, lastHost, destination]
      properties:
        vm: {$ref: "#/components/schemas/VmName"}
        lastHost:
          $ref: "#/components/schemas/HostName"
          description: Where the VM ran last by the caller's record, read before anybody clears it
        destination: {$ref: "#/components/schemas/HostName"}
        siblings:
          type: array
          maxItems: 64
          items: {$ref: "#/components/schemas/HostName"}
          description: Vetted hosts; asked for the permit after the destination and before others
        requestId:
          $ref: "#/components/schemas/RequestId"
          description: Idempotency key; one is made up when it is missing
        wait:
          $ref: "#/components/schemas/Wait"
          description: Hold the answer until it is not PENDING, at most this long
        priority: {$ref: "#/components/schemas/Priority"}
        cell:
          $ref: "#/components/schemas/CellId"
          description: Needed only when the hosts' names fit several cells
    Evidence:
      type: object
      required: [who, host, saw]
      properties:
        who: {type: string, description: "the observer: a host, coordinator, or record"}
        host: {$ref: "#/components/schemas/HostId"}
        saw: {type: string}
        plane: {type: string, description: storage, or a network plane}
        ageMs: {type: integer, description: how old the observation was when the answer was given}
    Answer:
      type: object
      required: [id, verdict, reason, round, request, evidence]
      properties:
        id: {$ref: "#/components/schemas/RequestId"}
        verdict: {enum: [ALLOW, REFUSE, PENDING, CANCELLED]}
        reason: {type: string, description: "stable code: the rung, the reason, or what is awaited"}
        round: {type: integer, description: how often the request was evaluated anew}
        request: {type: object, description: the question as it was asked}
        evidence: {type: array, items: {$ref: "#/components/schemas/Evidence"}}
        before: {$ref: "#/components/schemas/Before"}
        decidedInMs: {type: integer}
    Before:
      type: object
      description: The VM as it was when this round was asked, for putting it back when the start fails
      required: [vm, lastHost, state]
      properties:
        vm: {$ref: "#/components/schemas/VmId"}
        lastHost: {$ref: "#/components/schemas/HostId"}
        state: {type: string, description: "by the last host's own list; unknown when the coordinator never saw it there"}
        listedBy: {type: [string, "null"], description: the host whose list named it last}
    Allow:
      allOf: [{$ref: "#/components/schemas/Answer"}]
      type: object
      required: [permit]
      properties:
        reason: {enum: [host-says, reborn, sibling-ssh, power, poison-pill, time, operator]}
        permit:
          type: object
          required: [id, vm, destination, stage, expiresInMs]
          properties:
            id: {type: integer}
            vm: {$ref: "#/components/schemas/VmId"}
            destination: {$ref: "#/components/schemas/HostId"}
            stage: {enum: [GRANTED, REDEEMED], description: as the coordinator saw it last}
            expiresInMs: {type: integer, description: a hint; the record decides}
            redeemUrl: {type: string, description: "the destination's agent; mutual TLS"}
    Pending:
      allOf: [{$ref: "#/components/schemas/Answer"}]
      type: object
      required: [awaiting, deadlineInMs]
      properties:
        reason:
          enum: [awaiting-agents, awaiting-suspicion, awaiting-proof, awaiting-join, awaiting-permit, throttled]
        awaiting: {type: string}
        deadlineInMs: {type: integer}
        place: {type: integer, minimum: 1, description: "in the queue, while the reason is throttled"}
    Problem:
      type: object
      required: [type, title, status, code, detail, retryable]
      properties:
        type: {type: string, description: "ends with the code"}
        title: {type: string}
        status: {type: integer}
        code: {type: string}
        detail: {type: string}
        retryable: {type: boolean, description: the same request may succeed later}
    Refuse:
      allOf: [{$ref: "#/components/schemas/Problem"}]
      type: object
      properties:
        verdict: {enum: [REFUSE, CANCELLED]}
        code:
          enum:
            - host-alive
            - vm-seen-elsewhere
            - silent-host-may-have-it
            - unknown-host
            - cell-unknown
            - destination-unfit
            - boot-barrier
            - permit-exists
            - permit-ended
            - no-time-proof
            - still-alive
            - ambiguous
            - agent-too-old
            - blocklist-unconfirmed
            - no-record
            - no-agents
            - storm-guard
            - throttled
            - siblings-required
            - vm-not-protected
            - not-suspected
            - cancelled
            - request-id-conflict
        reason: {type: string, description: the same as code}
        evidence: {type: array, items: {$ref: "#/components/schemas/Evidence"}}
        wouldChange: {type: string, description: what would change the answer}
    Hosts:
      type: object
      required: [verdict, cells]
      properties:
        warnings: {type: array, items: {type: string}, description: What is unsafe about access to this coordinator}
        verdict: {enum: [healthy, degraded, critical]}
        cells:
          type: array
          items:
            type: object
            required: [cell, verdict, problems, hosts, claims, permits]
            properties:
              cell: {$ref: "#/components/schemas/CellId"}
              verdict: {enum: [healthy, degraded, critical]}
              problems: {type: array, items: {type: string}}
              failover: {$ref: "#/components/schemas/Failover"}
              risks: {$ref: "#/components/schemas/Risks"}
              recordVersion: {type: [integer, "null"]}
              hosts: {type: array, items: {$ref: "#/components/schemas/Host"}}
              claims: {type: array, items: {type: object}}
              permits: {type: array, items: {type: object}}
    Host:
      type: object
      required: [host, state, agent, seenBy]
      properties:
        host: {$ref: "#/components/schemas/HostId"}
        state:
          enum: [starting, joining, joined, latched, silent, suspected, claimed, proven-gone, shut-down, expected, leaving, removed]
        agent: {enum: [answers, silent, unreadable, untried]}
        agentDetail: {type: string}
        phase: {type: [string, "null"]}
        counter: {type: [integer, "null"]}
        leaseLive: {type: [boolean, "null"]}
        vms: {type: [array, "null"], items: {type: object}}
        vmsComplete: {type: [boolean, "null"]}
        life: {type: [object, "null"], description: "of one host: its newest life in the record"}
        lost: {type: object, description: "of one host: the VMs it had when it fell silent, or why nobody knows them"}
        lastVmNames: {type: object, description: "of a silent host: the names of its VMs by UUID"}
        cluster:
          type: [object, "null"]
          description: the Hazelcast cluster as this host sees it
          properties:
            state: {enum: ["off", joining, joined]}
            hosts: {type: array, items: {type: string}, description: "members, by host id or else by address"}
            locksHeld: {type: array, items: {type: string}, description: the suspects whose fencing lock it holds}
        seenBy:
          type: array
          items:
            type: object
            required: [who, storageAgeMs, planes, suspected, timeRung]
            properties:
              who: {$ref: "#/components/schemas/HostId"}
              storageAgeMs: {type: [integer, "null"]}
              planes: {type: object, additionalProperties: {type: [integer, "null"]}}
              suspected: {type: boolean}
              timeRung: {type: object}
    Decisions:
      type: object
      required: [decisions, operators]
      properties:
        fenceRequests: {type: array, items: {$ref: "#/components/schemas/FenceAnswer"}}
        decisions: {type: array, items: {type: object}}
        operators:
          description: Words of operators that a host is dead, newest first, refused ones too
          type: array
          items:
            type: object
            required: [at, what, cell, host, counter, by, why, result, detail]
            properties:
              at: {type: string, format: date-time}
              what: {type: string, enum: [confirm-dead]}
              cell: {$ref: "#/components/schemas/CellId"}
              host: {$ref: "#/components/schemas/HostId"}
              counter: {type: integer}
              by: {type: string}
              why: {type: string}
              result: {type: string, description: taken, or the code of the refusal}
              detail: {type: string}
