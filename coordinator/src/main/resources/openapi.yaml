openapi: 3.1.0
info:
  title: Quorumfence coordinator
  version: "1"
  summary: Permits to restart VMs, and the state of each cell
  description: |
    Request a permit before you start a VM on another host. The verdict is ALLOW with a single-use permit, REFUSE with a
    stable reason code, or PENDING with a deadline. Each carries its evidence. Redeem the permit right before the start.
    Only an ALLOW has status 200 or 201. A batch is answered with 207 and a status for each request.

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
        The request id is the idempotency key. ALLOW and a cancellation are final: the same id gets the same answer,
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
          description: REFUSE, or the request itself was rejected (request-id-conflict, cancelled)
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
        Each request has its own id, verdict and priority. Post the same list again to follow them. The coordinator's
        throttle limits how many VMs start at a time, higher priority first. The others are PENDING with reason
        throttled and their place in the queue.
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
      summary: A request's present verdict, without evaluating it again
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
      summary: Cancel a request; ends its permit, unless that is redeemed
      responses:
        "200":
          description: CANCELLED, which is final
          content: {application/json: {schema: {$ref: "#/components/schemas/Answer"}}}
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
          description: Events named verdict, whose data is the body of an answer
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
      x-role: read
      summary: The answer to a fence request; an ALLOW is checked again
      parameters:
        - {name: wait, in: query, schema: {$ref: "#/components/schemas/Wait"}}
      responses:
        "200": {$ref: "#/components/responses/FenceAllow"}
        "202": {$ref: "#/components/responses/FencePending"}
        "409": {$ref: "#/components/responses/FenceRefuse"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/status:
    get:
      operationId: showStatus
      x-role: read
      summary: What is happening in each cell, most urgent first
      parameters:
        - {name: cell, in: query, schema: {$ref: "#/components/schemas/CellId"}}
      responses:
        "200":
          description: Incidents, VMs that are down, the condition of each host, and alerts
          content: {application/json: {schema: {$ref: "#/components/schemas/Status"}}}
        "404": {$ref: "#/components/responses/Problem"}
  /v1/vms:
    get:
      operationId: listVms
      x-role: read
      summary: The condition of every VM that is not stopped
      parameters:
        - {name: stopped, in: query, description: Append the stopped VMs, schema: {type: boolean, default: false}}
        - {name: cell, in: query, schema: {$ref: "#/components/schemas/CellId"}}
      responses:
        "200":
          description: By cell, host and name
          content: {application/json: {schema: {$ref: "#/components/schemas/VmListing"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
  /v1/vms/{vm}:
    get:
      operationId: explainVm
      x-role: read
      summary: One VM's condition, failed starts and history
      parameters:
        - {name: vm, in: path, required: true, schema: {$ref: "#/components/schemas/VmName"}}
        - {name: cell, in: query, schema: {$ref: "#/components/schemas/CellId"}}
      responses:
        "200":
          description: The VM
          content: {application/json: {schema: {$ref: "#/components/schemas/VmStory"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
  /v1/hosts:
    get:
      operationId: listHosts
      x-role: read
      summary: All cells and hosts, with the evidence for their states
      responses:
        "200":
          description: What each host reports, and how its peers see it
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
          content: {application/json: {schema: {$ref: "#/components/schemas/HostDetail"}}}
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
  /v1/usage:
    get:
      operationId: showUsage
      x-role: read
      summary: The memory and CPU that hosts and VMs use
      parameters:
        - {name: vms, in: query, description: "Also list the VMs of this host, or of all for *", schema: {type: string}}
        - {name: cell, in: query, schema: {$ref: "#/components/schemas/CellId"}}
      responses:
        "200":
          description: The agents' latest reports
          content: {application/json: {schema: {$ref: "#/components/schemas/UsageReport"}}}
        "404": {$ref: "#/components/responses/Problem"}
  /v1/plan:
    get:
      operationId: planLoss
      x-role: read
      summary: Where the VMs of a host would restart
      parameters:
        - {name: lose, in: query, schema: {type: string}}
        - {name: drain, in: query, description: Plans a drain instead of a loss, schema: {type: string}}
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
  /v1/hosts/{host}/reboot-report:
    post:
      operationId: reportReboot
      x-role: operate
      summary: Tell all coordinators how a rolling reboot stands at a host
      description: qf cell reboot calls it. A round that runs and is not reported for five minutes counts as halted.
      parameters:
        - {name: host, in: path, required: true, schema: {type: string}}
        - {name: cell, in: query, schema: {$ref: "#/components/schemas/CellId"}}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/RebootReport"}}}
      responses:
        "200":
          description: The report is on its way into the history
          content: {application/json: {schema: {$ref: "#/components/schemas/RebootNoted"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
  /v1/hosts/{host}/return:
    post:
      operationId: returnVms
      x-role: operate
      summary: Live-migrate back the VMs that recovery has moved away from a host
      description: Refused with not-migrated while the host is drained.
      parameters:
        - {name: host, in: path, required: true, schema: {type: string}}
        - {name: cell, in: query, schema: {$ref: "#/components/schemas/CellId"}}
      requestBody:
        content: {application/json: {schema: {type: object, additionalProperties: false}}}
      responses:
        "200":
          description: An agent has the change; the list away of /v1/recovery shows the progress
          content: {application/json: {schema: {$ref: "#/components/schemas/DrainState"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
  /v1/tasks:
    get:
      operationId: listTasks
      x-role: read
      summary: What operators have asked for through any coordinator, and how far it is
      description: |
        The intents, each host's latest drain or resume, and the VMs that are due to return to a host. Those that have
        not ended come first. The limit counts only the others, which are shown for a day. Empty without recovery.
      parameters:
        - {$ref: "#/components/parameters/Limit"}
        - {name: cell, in: query, schema: {$ref: "#/components/schemas/CellId"}}
      responses:
        "200":
          description: The tasks, newest first
          content: {application/json: {schema: {$ref: "#/components/schemas/TaskList"}}}
        "400": {$ref: "#/components/responses/Problem"}
  /v1/catalog:
    get:
      operationId: showCatalog
      x-role: read
      summary: The policies of all VMs that run, are down or are defined, and which VMs are transient
      parameters:
        - {name: cell, in: query, schema: {$ref: "#/components/schemas/CellId"}}
      responses:
        "200":
          description: The catalog as this coordinator has it
          content: {application/json: {schema: {$ref: "#/components/schemas/VmCatalog"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
  /v1/intents/{id}:
    get:
      operationId: getIntent
      x-role: read
      summary: What has come of a start, shutdown, stop, migration or balance move
      description: |
        The answer to each of those calls has the id in its header Quorumfence-Intent, unless the call has changed
        nothing. Every coordinator of the cell shows an intent, for a day.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
        - {name: cell, in: query, schema: {$ref: "#/components/schemas/CellId"}}
      responses:
        "200":
          description: The intent
          content: {application/json: {schema: {$ref: "#/components/schemas/IntentState"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
  /v1/vms/{vm}/start:
    post:
      operationId: startVm
      x-role: operate
      summary: Start a VM that is stopped or down
      description: |
        Waits for the result. Refused with not-started, definitions-differ, or the code of a hold. After a refusal, the
        request starts nothing. The same call joins an intent that is open, and any other replaces it.
      parameters:
        - {name: vm, in: path, required: true, schema: {type: string}}
        - {name: cell, in: query, schema: {$ref: "#/components/schemas/CellId"}}
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/VmStart"}}}
      responses:
        "200":
          description: The VM runs
          content: {application/json: {schema: {$ref: "#/components/schemas/VmOutlook"}}}
        "202":
          description: The wait is over and the request goes on; /v1/intents/{id} shows the result
          content: {application/json: {schema: {$ref: "#/components/schemas/VmOutlook"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
  /v1/vms/{vm}/migrate:
    post:
      operationId: migrateVm
      x-role: operate
      summary: Live-migrate one VM, or move a stopped one
      description: Refused with not-migrated if placement objects. /v1/intents/{id} shows the outcome.
      parameters:
        - {name: vm, in: path, required: true, schema: {type: string}}
        - {name: cell, in: query, schema: {$ref: "#/components/schemas/CellId"}}
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/Migration"}}}
      responses:
        "200":
          description: A stopped VM has moved. For a running one, the list away of /v1/recovery shows the progress
          content: {application/json: {schema: {$ref: "#/components/schemas/VmOutlook"}}}
        "202":
          description: A stopped VM has not moved within 20 s; the request ends after a minute
          content: {application/json: {schema: {$ref: "#/components/schemas/VmOutlook"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
  /v1/balance:
    get:
      operationId: planBalance
      x-role: read
      summary: The migrations that would restore the rules, make each host's loss fit and even out the load
      description: Changes nothing. Refused with not-migrated during a hold, a failover or other migrations.
      parameters:
        - {name: cell, in: query, schema: {$ref: "#/components/schemas/CellId"}}
      responses:
        "200":
          description: The plan
          content: {application/json: {schema: {$ref: "#/components/schemas/Balance"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
  /v1/vms/{vm}/balance:
    post:
      operationId: balanceVm
      x-role: operate
      summary: Begin one move of a balance
      description: Like migrate, but also refused if the cell is busy or its hosts have changed since the plan.
      parameters:
        - {name: vm, in: path, required: true, schema: {type: string}}
        - {name: cell, in: query, schema: {$ref: "#/components/schemas/CellId"}}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/BalanceStep"}}}
      responses:
        "200":
          description: An agent has the change; the list away of /v1/recovery shows the progress
          content: {application/json: {schema: {$ref: "#/components/schemas/BalanceMove"}}}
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
  /v1/vms/{vm}/shutdown:
    post:
      operationId: shutDownVm
      x-role: operate
      summary: Ask a VM's guest to shut down
      description: |
        The agent repeats the request until the deadline, and never forces it. The VM then stays off, as does one that
        was down and awaited its restart. Refused with not-stopped.
      parameters:
        - {name: vm, in: path, required: true, schema: {type: string}}
        - {name: cell, in: query, schema: {$ref: "#/components/schemas/CellId"}}
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/TimedStop"}}}
      responses:
        "200":
          description: The intent is accepted, or the VM is stopped
          content: {application/json: {schema: {$ref: "#/components/schemas/VmStop"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
  /v1/vms/{vm}/stop:
    post:
      operationId: stopVm
      x-role: operate
      summary: Stop a VM by force
      description: |
        The guest loses what it has not written. The VM then stays off. Refused with not-stopped.
      parameters:
        - {name: vm, in: path, required: true, schema: {type: string}}
        - {name: cell, in: query, schema: {$ref: "#/components/schemas/CellId"}}
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/PlainStop"}}}
      responses:
        "200":
          description: The intent is accepted, or the VM is stopped
          content: {application/json: {schema: {$ref: "#/components/schemas/VmStop"}}}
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
        Deletes no definition or disk. Refused with vm-not-down, vm-ended or no-definition. An agent of this release
        must answer.
      parameters:
        - {name: vm, in: path, required: true, schema: {type: string}}
        - {name: cell, in: query, schema: {$ref: "#/components/schemas/CellId"}}
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/Forgetting"}}}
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
      summary: Request permits for all VMs of a failed host
      description: |
        The VMs are those in the last heartbeat of the host's newest incarnation, and those with an open permit for it.
        If that list is incomplete (vm-list-cut) or unknown (vm-list-unknown), name the VMs. A host whose agent answers
        is refused with host-answers.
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
      summary: Confirm that one incarnation of a host is dead
      description: |
        Sent to every agent that answers. The confirmation replaces only the proof (method operator, level VMS_GONE);
        the other fencing steps still run. The host's claims show whether it led to a proof. Refused with host-seen
        while any agent sees the host.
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
          description: At least one agent has accepted the confirmation
          content: {application/json: {schema: {$ref: "#/components/schemas/ConfirmTaken"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
  /v1/hosts/{host}/fence:
    parameters:
      - name: host
        in: path
        required: true
        schema: {$ref: "#/components/schemas/HostName"}
    post:
      operationId: fenceHost
      x-role: operate
      summary: Have a host fenced whose agent is away, or whose disks or libvirt hang, which stops its VMs
      description: |
        Without an agent, every other agent that accepts the order ignores the host's stand-in. Once all do, the host
        loses its lease. A host with the alert vm-disk-hangs or vm-list-incomplete gives up its lease itself, and its
        watchdog resets it. In both cases it is fenced by the usual methods, and its claims show the proof.
      parameters:
        - name: cell
          in: query
          description: Needed only when several cells have a host of this name
          schema: {$ref: "#/components/schemas/CellId"}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/HostFence"}}}
      responses:
        "202":
          description: At least one agent has accepted the order
          content: {application/json: {schema: {$ref: "#/components/schemas/ConfirmTaken"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
  /v1/hosts/{host}/power/trust:
    parameters:
      - name: host
        in: path
        required: true
        schema: {$ref: "#/components/schemas/HostName"}
    post:
      operationId: trustDevices
      x-role: operate
      summary: Clear the agents' distrust of a host's fence devices
      description: |
        An agent stops using fence devices that have reported a running host as off. After this call, it uses them
        again. Their status counts as a proof once they have reported the host as on.
      parameters:
        - name: cell
          in: query
          description: Needed only when several cells have a host of this name
          schema: {$ref: "#/components/schemas/CellId"}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/DeviceTrustRequest"}}}
      responses:
        "200":
          description: Every other agent of the cell was asked
          content: {application/json: {schema: {$ref: "#/components/schemas/DeviceTrust"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
  /v1/shutdown:
    get:
      operationId: showCellShutdown
      x-role: read
      summary: How far a shutdown of the cell has come
      parameters:
        - {name: cell, in: query, schema: {$ref: "#/components/schemas/CellId"}}
      responses:
        "200":
          description: The state of the shutdown
          content: {application/json: {schema: {$ref: "#/components/schemas/CellStop"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
    post:
      operationId: shutDownCell
      x-role: operate
      summary: Shut all guests down, then power the hosts off
      description: |
        Guests that still run at the deadline are stopped by force. A further call can only shorten the deadline.
        Refused with agent-too-old.
      parameters:
        - {name: cell, in: query, schema: {$ref: "#/components/schemas/CellId"}}
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/TimedStop"}}}
      responses:
        "200":
          description: The state of the shutdown
          content: {application/json: {schema: {$ref: "#/components/schemas/CellStop"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
  /v1/shutdown/cancel:
    post:
      operationId: cancelCellShutdown
      x-role: operate
      summary: End a shutdown of the cell, and start its VMs again
      description: |
        Refused with cell-shutdown while the hosts are powering off. Afterwards it lets the hosts that missed the order start the VMs.
      parameters:
        - {name: cell, in: query, schema: {$ref: "#/components/schemas/CellId"}}
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/PlainStop"}}}
      responses:
        "200":
          description: The state of the shutdown
          content: {application/json: {schema: {$ref: "#/components/schemas/CellStop"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
  /v1/hold:
    post:
      operationId: holdCell
      x-role: operate
      summary: Suspend failover for planned network work
      description: |
        Until the hold ends, no host fences itself or another. It replaces an earlier hold. If a host that may run VMs
        does not confirm, the answer is 409 and names it, and the hosts go back to the hold that they had.
      parameters:
        - name: cell
          in: query
          description: Needed only when the coordinator has several cells
          schema: {$ref: "#/components/schemas/CellId"}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/HoldRequest"}}}
      responses:
        "200":
          description: Every host has the hold in force
          content: {application/json: {schema: {$ref: "#/components/schemas/Hold"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
  /v1/hold/release:
    post:
      operationId: releaseHold
      x-role: operate
      summary: End a hold early
      description: |
        409 names the hosts that missed or refused the release. The others are released all the same.
      parameters:
        - name: cell
          in: query
          description: Needed only when the coordinator has several cells
          schema: {$ref: "#/components/schemas/CellId"}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/HoldRelease"}}}
      responses:
        "200":
          description: No host is on hold
          content: {application/json: {schema: {$ref: "#/components/schemas/Hold"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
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
        A new host counts once it has joined. A removed host gets no more VMs, and leaves once its agent reports
        that it has none. No VM is stopped for it.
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
          description: The host's membership now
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
        Fencing does not stop an ignored VM, and it gets no permit. It is protected again once every host has seen
        the change.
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
          description: The class in the cell record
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
        Sent to the destination's agent. A redeemed permit ends only if the caller confirms with idle that nothing is
        starting the VM there, and once a complete VM list of that host lacks it.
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
          content: {application/json: {schema: {$ref: "#/components/schemas/PermitChanged"}}}
        "202":
          description: Accepted. It ends once the destination sees that the VM is not there; repeat the call to check
          content: {application/json: {schema: {$ref: "#/components/schemas/PermitEnding"}}}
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
          content: {application/json: {schema: {$ref: "#/components/schemas/PermitChanged"}}}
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
          description: Without authentication the name is null and the role is that of access.anonymous
          content: {application/json: {schema: {$ref: "#/components/schemas/Caller"}}}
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
          content: {application/json: {schema: {$ref: "#/components/schemas/Audit"}}}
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
      description: The format serves the live page and may change with it. Other programs should read /v1/status.
      parameters:
        - {name: stopped, in: query, description: Add events named stopped, schema: {type: boolean, default: false}}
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
      summary: What the coordinators saw and decided, each event once, newest first
      parameters:
        - {$ref: "#/components/parameters/Limit"}
        - {name: cell, in: query, schema: {$ref: "#/components/schemas/CellId"}}
        - {name: host, in: query, description: For events of a VM its last host, schema: {type: string}}
        - {name: vm, in: query, schema: {$ref: "#/components/schemas/VmId"}}
        - name: kind
          in: query
          schema:
            enum: [host-down, failed, planned, suspected, claim, fenced, host-up, alert, alert-cleared, vm-ended,
                   vm-stopped, requested, request-failed, policy-changed,
                   vm-moved, vm-down, vm-up, start-failed, migration-failed, pending, allow, refuse, cancelled,
                   cloudstack, drain, unreachable, reachable, reboot-running, reboot-halted, reboot-ended]
        - {name: sinceMs, in: query, description: Inclusive Unix time, schema: {type: integer, minimum: 0}}
        - {name: untilMs, in: query, description: Inclusive Unix time, schema: {type: integer, minimum: 0}}
      responses:
        "200":
          description: The events
          content: {application/json: {schema: {$ref: "#/components/schemas/Events"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
  /v1/incidents:
    get:
      operationId: listIncidents
      x-role: read
      summary: The failures and shutdowns of one cell's hosts with their outcomes, newest first
      parameters:
        - {$ref: "#/components/parameters/Limit"}
        - {name: cell, in: query, schema: {$ref: "#/components/schemas/CellId"}}
      responses:
        "200":
          description: The incidents
          content: {application/json: {schema: {$ref: "#/components/schemas/IncidentList"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
  /v1/peer/reports:
    get:
      operationId: listReports
      x-role: read
      summary: Each coordinator's own report of each event, for other coordinators to copy
      parameters:
        - {name: after, in: query, description: The previous answer's next, schema: {type: string}}
        - {name: Prefer, in: header, description: With wait=4 an empty answer waits up to 4 s for a report, schema: {type: string}}
      responses:
        "200":
          description: Up to 500 reports, from the beginning if after is missing or unknown
          content: {application/json: {schema: {$ref: "#/components/schemas/Reports"}}}
        "503": {$ref: "#/components/responses/Problem"}
  /v1/peer:
    get:
      operationId: identifyPeer
      x-role: public
      security: []
      summary: The hashes of the token with which this coordinator reads from the others, and of the revoked tokens
      responses:
        "200":
          description: tokenHash changes with each start
          content:
            application/json:
              schema:
                type: object
                required: [tokenHash]
                properties:
                  tokenHash: {type: string}
                  revoked: {type: array, items: {type: string}}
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
      description: Queries the management server each time. A cell without a cloudstack section is left out.
      parameters:
        - {name: cell, in: query, schema: {$ref: "#/components/schemas/CellId"}}
      responses:
        "200":
          description: cells[].findings has level (OK, NOTE, WARN or FAIL), check, text and remedy
          content: {application/json: {schema: {$ref: "#/components/schemas/CloudStackReport"}}}
  /v1/notifications:
    get:
      operationId: listNotifications
      x-role: read
      summary: The recent messages to each cell's receivers, and how far they have got
      description: Coordinators read this from each other. A cell without receivers is left out.
      parameters:
        - {name: cell, in: query, schema: {$ref: "#/components/schemas/CellId"}}
        - {name: known, in: query, schema: {type: string}, description: "A version whose notices the caller has"}
      responses:
        "200":
          description: By cell
          content: {application/json: {schema: {$ref: "#/components/schemas/Notifications"}}}
  /v1/notifications/test:
    post:
      operationId: testReceivers
      x-role: operate
      summary: Sends a test message from this coordinator to each receiver
      description: Answers within a minute. A cell without receivers is left out.
      parameters:
        - {name: cell, in: query, schema: {$ref: "#/components/schemas/CellId"}}
      responses:
        "200":
          description: A result for each receiver
          content: {application/json: {schema: {$ref: "#/components/schemas/TestResults"}}}
  /v1/hook:
    get:
      operationId: showHook
      x-role: read
      summary: The mode of the libvirt hook on each host
      description: Queries every agent. No VM can be started twice once every host of the cell enforces.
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
      summary: The latest check of each fence device
      description: Each agent checks the devices of its peers every power.check. This call checks and switches nothing.
      parameters:
        - name: cell
          in: query
          schema: {$ref: "#/components/schemas/CellId"}
      responses:
        "200":
          description: By cell and by the host that checked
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
          content: {application/json: {schema: {$ref: "#/components/schemas/Liveness"}}}
        "503":
          description: The gate has stopped after a fault
          content: {application/json: {schema: {$ref: "#/components/schemas/Liveness"}}}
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
      description: An error in the form of RFC 9457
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
        vmName: {type: string, description: absent if this coordinator does not know it}
        at: {type: string, format: date-time, description: only in the history}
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
        suspendedForMs: {type: integer, description: until the last host's hold ends; absent without a hold}
        imageLockMs:
          type: integer
          description: from a power loss until NFSv4 frees the host's image locks; absent unless above expectedMs
        guestShutdownMs:
          type: integer
          description: the part of expectedMs in which guests may shut down; absent unless a host has graceful-reboot
    Risks:
      type: object
      description: Running VMs that would not come back after the loss of their host. All zero where recovery is off
      required: [atRisk, accepted, byOlderAgents, vms]
      properties:
        atRisk: {type: integer}
        accepted: {type: integer, description: Further VMs whose policy accepts the risk}
        byOlderAgents: {type: integer, description: Other VMs that are placed by the rule of older agents}
        nextStep: {type: [string, "null"]}
        vms:
          type: array
          description: The first 50 at risk, by name; /v1/recovery has all
          items: {$ref: "#/components/schemas/VmOutlook"}
    RebootReport:
      type: object
      additionalProperties: false
      required: [state, text]
      properties:
        state: {type: string, enum: [reboot-running, reboot-halted, reboot-ended]}
        text: {type: string, minLength: 1, maxLength: 200, description: The step or the reason for the halt}
    RebootNoted:
      type: object
      required: [host, state]
      properties:
        host: {type: string}
        state: {type: string}
    Retry:
      type: object
      additionalProperties: false
      properties:
        force: {type: boolean, description: "Start the VM from its last known definition, although that may be out of date"}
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
        together:
          type: array
          maxItems: 64
          items: {type: string}
          description: Keep-together groups. The VMs of a group restart and move as one
        spread:
          type: array
          maxItems: 64
          items: {type: string}
          description: Groups whose VMs share a host only if one would otherwise stay down or block a drain
        prefer: {type: array, maxItems: 64, items: {type: string}, description: "The hosts to try first, in order"}
        maintenance: {type: string, enum: [migrate, restart, stop], description: What a drain does with the VM}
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
    TimedStop:
      type: object
      additionalProperties: false
      properties:
        by: {type: string}
        why: {type: string}
        deadline: {type: string, default: 5m, description: "The time that guests have, from 1s to 24h"}
    PlainStop:
      type: object
      additionalProperties: false
      properties:
        by: {type: string}
        why: {type: string}
    IntentState:
      type: object
      required: [id, vm, goal, by, why, remainingMs, state, code, detail, changed, partners]
      properties:
        id: {type: string}
        vm: {$ref: "#/components/schemas/VmId"}
        goal: {type: string, enum: [start, shut-down, stop, migrate, balance, move]}
        by: {type: string}
        why: {type: string}
        remainingMs: {type: integer, format: int64, description: Until its deadline}
        state: {type: string, enum: [open, done, failed]}
        host: {type: string, description: "Where the VM is to be, or is once the intent is done"}
        code: {type: string, description: The reason code of a failure}
        detail: {type: string, description: "What it waits for, or why it has failed"}
        changed: {type: boolean, description: "False while it is open, and for the start of a VM that ran or the stop of one that did not"}
        partners: {type: array, items: {type: string}, description: The names of the VMs that migrate with it}
    TaskList:
      type: object
      required: [tasks]
      properties:
        tasks:
          type: array
          items:
            type: object
            required: [id, title, hosts, by, why, state, text]
            properties:
              id: {type: string, description: "That of the intent; else the action and its subject, such as drain-kvm2"}
              title: {type: string, examples: [Migrate to kvm3]}
              vm: {oneOf: [{$ref: "#/components/schemas/VmRef"}, {type: "null"}]}
              hosts: {type: array, items: {type: string}, description: The hosts that it concerns}
              by: {type: string}
              why: {type: string}
              atMs: {type: [integer, "null"], description: When it was asked; null for a return}
              state: {type: string, enum: [open, blocked, done, failed]}
              text: {type: string, description: "How far it is, or what has come of it"}
    VmCatalog:
      type: object
      required: [policies, transientVms, definedOn]
      properties:
        policies:
          type: array
          items:
            type: object
            required: [policy, vms]
            properties:
              policy: {$ref: "#/components/schemas/VmPolicy"}
              vms: {type: array, items: {$ref: "#/components/schemas/VmId"}}
        transientVms:
          type: array
          items: {$ref: "#/components/schemas/VmId"}
          description: The VMs without a stored definition, which cease to exist when they stop
        definedOn:
          type: object
          additionalProperties: {type: array, items: {type: string}}
          description: For each stopped VM with several definitions, the hosts that have one
    VmStop:
      type: object
      required: [vm, name, host, state]
      properties:
        vm: {$ref: "#/components/schemas/VmId"}
        name: {type: string}
        host: {type: string}
        state: {type: string, enum: [stopping, stopped]}
    CellStop:
      type: object
      required: [cell, state, remainingMs, running, missed]
      properties:
        cell: {$ref: "#/components/schemas/CellId"}
        state:
          type: string
          enum: [none, stopping-guests, powering-off, "off", cancelled]
          description: In the state off, only hosts that missed the order are on, and they start no VM
        remainingMs: {type: integer, format: int64, description: Until the remaining guests are stopped by force}
        running: {type: array, items: {type: string}, description: The names of the VMs that still run}
        missed:
          type: array
          items: {type: string}
          description: The hosts that are not known to power off; after a cancellation, those that may still do so
        agentless:
          type: array
          description: The hosts whose agent is down. qf cell shutdown shuts them down over ssh; this API does not
          items:
            type: object
            required: [host, bootId, guests]
            properties:
              host: {type: string}
              bootId: {type: string}
              guests:
                type: array
                items:
                  type: object
                  required: [vm, name, askInMs]
                  properties:
                    vm: {$ref: "#/components/schemas/VmId"}
                    name: {type: string}
                    askInMs: {type: integer, format: int64, description: Until its turn to shut down}
    VmWithPolicy:
      type: object
      required: [vm]
      properties:
        vm: {$ref: "#/components/schemas/VmId"}
        policy: {$ref: "#/components/schemas/VmPolicy"}
        changed: {type: boolean, description: "Only after a change of the policy: whether it differs from before"}
    VmOutlook:
      type: object
      required: [vm, name, host, state, code, detail]
      properties:
        vm: {$ref: "#/components/schemas/VmId"}
        name: {type: string}
        host: {$ref: "#/components/schemas/HostId"}
        state: {type: string, enum: [running, waiting, starting, migrating, blocked, held, left-alone, unknown, stopped]}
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
                        and for a silent agent.
                    estimate: {$ref: "#/components/schemas/MigrationEstimate"}
              migrations: {type: array, items: {$ref: "#/components/schemas/MigrationProgress"}}
              storages: {type: array, items: {$ref: "#/components/schemas/StorageAnswer"}}
              vms: {type: array, items: {$ref: "#/components/schemas/VmOutlook"}}
              away:
                type: array
                description: One item for each VM and each host that recovery has moved it from, or that its owner chose
                items:
                  type: object
                  required: [vm, name, host, home, state, detail]
                  properties:
                    vm: {type: string}
                    name: {type: string}
                    host: {type: string}
                    home: {type: string}
                    state: {type: string, enum: [returning, blocked, stays]}
                    detail: {type: string}
    Balance:
      type: object
      required: [cell, moves, hosts, unresolved, notes]
      properties:
        cell: {$ref: "#/components/schemas/CellId"}
        moves:
          description: Each may need the room that those before it free
          type: array
          items: {$ref: "#/components/schemas/BalanceMove"}
        hosts:
          description: The hosts in service, with committed memory and CPU load in percent
          type: array
          items:
            type: object
            required: [host, memory, memoryAfter, cpu, cpuAfter]
            properties:
              host: {$ref: "#/components/schemas/HostId"}
              memory: {type: integer}
              memoryAfter: {type: integer}
              cpu: {type: integer}
              cpuAfter: {type: integer}
        unresolved: {type: array, items: {type: string}}
        notes: {type: array, items: {type: string}}
    BalanceMove:
      description: One VM, or those of a keep-together group
      type: object
      required: [vms]
      properties:
        vms: {type: array, items: {$ref: "#/components/schemas/VmOutlook"}}
    BalanceStep:
      type: object
      additionalProperties: false
      required: [host, inService]
      properties:
        host: {type: string, description: The destination. The VM's own host withdraws the move.}
        inService: {type: array, items: {type: string}, description: The hosts of the plan}
    LossPlan:
      type: object
      required: [lose, fits, vms]
      properties:
        lose: {$ref: "#/components/schemas/HostId"}
        fits:
          type: boolean
          description: About all VMs, also those whose risk is accepted. False also if a storage needs the host.
        storages: {type: array, items: {$ref: "#/components/schemas/StorageAnswer"}}
        vms: {type: array, items: {$ref: "#/components/schemas/VmOutlook"}}
        estimate: {$ref: "#/components/schemas/MigrationEstimate"}
    StorageAnswer:
      description: Whether a storage that runs on a host can do without that host now.
      type: object
      required: [host, storage, mayGo, text]
      properties:
        host: {$ref: "#/components/schemas/HostId"}
        storage: {type: string, description: "Ceph, DRBD or etcd"}
        mayGo: {type: string, enum: ["yes", "no", unknown]}
        text: {type: string}
        resync:
          description: Absent unless the storage is restoring copies
          type: object
          required: [left, unit]
          properties:
            left: {type: integer}
            unit: {type: string, description: MiB or objects}
    MigrationEstimate:
      description: How long the migrations from one host take if their guests are idle. Absent if no VM is to migrate.
      type: object
      required: [durationMs, bytes, bytesPerSecond, basis]
      properties:
        durationMs: {type: integer}
        bytes: {type: integer, description: The memory that is still to be sent}
        bytesPerSecond: {type: integer}
        basis:
          type: string
          enum: [measured, link, assumed]
          description: The rate is that of the host's latest migration, the speed of its link, or 1 Gbit/s
    MigrationProgress:
      description: A migration that recovery has ordered and that is sending memory.
      type: object
      required: [vm, name, host, destination, totalBytes, remainingBytes, bytesPerSecond, dirtyBytesPerSecond,
                 throttlePercent, elapsedMs, sinceProgressMs]
      properties:
        vm: {$ref: "#/components/schemas/VmId"}
        name: {type: string}
        host: {$ref: "#/components/schemas/HostId"}
        destination: {$ref: "#/components/schemas/HostId"}
        totalBytes: {type: integer, description: The guest's memory}
        remainingBytes: {type: integer, description: "Memory that is not sent yet, or that the guest has changed since"}
        bytesPerSecond: {type: integer}
        dirtyBytesPerSecond:
          type: integer
          description: How fast the guest changes its memory; 0 until all memory has been sent once
        throttlePercent: {type: integer, description: The share of CPU time that qemu takes from the guest}
        elapsedMs: {type: integer}
        sinceProgressMs: {type: integer}
        timeLeftMs: {type: integer, description: "Absent while the migration does not converge, or its rate is not known"}
    DrainChange:
      type: object
      additionalProperties: false
      properties:
        by: {type: string, minLength: 1, maxLength: 200}
        why: {type: string, maxLength: 200}
        returnVms: {type: boolean, description: "At a resume, whether the drained VMs return; default by recovery.returnVms"}
    Migration:
      type: object
      additionalProperties: false
      properties:
        host: {type: string, description: "Default: the best other host. The VM's own host withdraws any request or return"}
        from: {type: string, description: The host whose definition of a stopped VM counts}
        by: {type: string}
        why: {type: string}
    VmStart:
      type: object
      additionalProperties: false
      properties:
        host: {type: string, description: "Default: the best host"}
        from: {type: string, description: The host whose definition of a stopped VM counts}
        force: {type: boolean, description: Start a stopped VM although its definition may be out of date}
        wait: {type: string, default: 20s, description: "How long the answer may take, up to 5m"}
        by: {type: string}
        why: {type: string}
    Forgetting:
      type: object
      additionalProperties: false
      properties:
        definition: {type: boolean, description: "Instead, take a stopped VM whose host is gone out of the catalog"}
    DrainState:
      type: object
      required: [cell, host, drained]
      properties:
        cell: {$ref: "#/components/schemas/CellId"}
        host: {$ref: "#/components/schemas/HostId"}
        drained: {type: boolean}
        changed: {type: boolean, description: Whether a drain or a resume has changed the field drained}
    HoldRequest:
      type: object
      additionalProperties: false
      required: [for, by]
      properties:
        for: {type: string, description: "From now, 30s to 4h", examples: [15m]}
        by: {type: string, minLength: 1, maxLength: 200}
        why: {type: string, minLength: 1, maxLength: 200}
    HoldRelease:
      type: object
      additionalProperties: false
      required: [by]
      properties:
        by: {type: string, minLength: 1, maxLength: 200}
        why: {type: string, minLength: 1, maxLength: 200}
    Hold:
      type: object
      required: [cell, hosts, remainingMs, until]
      properties:
        cell: {type: string}
        hosts: {type: array, items: {type: string}, description: The hosts that have confirmed}
        remainingMs: {type: integer}
        until: {type: [string, "null"], format: date-time, description: Null after a release}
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
                    vmName: {type: string}
                    class: {type: string, enum: [ignore, leaving]}
                    by: {type: string}
                    why: {type: string}
                    awaited: {type: array, items: {$ref: "#/components/schemas/HostId"}}
              bestEffort:
                type: [array, "null"]
                description: |
                  Protected like all others; their definitions ask to start after them when starts have to wait. As this
                  coordinator last saw them.
                items:
                  type: object
                  required: [vm, host]
                  properties:
                    vm: {type: string, format: uuid}
                    vmName: {type: string}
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
                    answers: {type: boolean, description: Whether its agent answers. If not, only trouble is set}
                    trouble: {type: string, description: Why the mode is not in force; empty if it is}
                    mode: {type: string, enum: ["off", warn, enforce]}
                    enforces: {type: boolean}
                    installed: {type: array, items: {type: string}, description: Where libvirt finds it}
                    allowed: {type: integer, description: Starts and arrivals since the agent started}
                    refused: {type: integer, description: The same; in mode warn they were not stopped}
                    refusals:
                      type: array
                      description: The newest 200, newest first
                      items:
                        type: object
                        required: [vm, why, agoMs]
                        properties:
                          vm: {type: string, format: uuid}
                          vmName: {type: string}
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
                    answers: {type: boolean, description: Whether its agent answers}
                    trouble: {type: string}
                    devices:
                      type: array
                      items:
                        type: object
                        required: [host, ok, power, detail, agoMs]
                        properties:
                          host: {$ref: "#/components/schemas/HostId"}
                          ok: {type: boolean, description: "The fence agent ran and the device answered"}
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
    HostFence:
      type: object
      additionalProperties: false
      required: [by, why]
      properties:
        by: {type: string, minLength: 1, maxLength: 200, description: Who orders it; kept in the journals}
        why: {type: string, minLength: 1, maxLength: 200, description: The reason; kept in the journals}
    DeviceTrustRequest:
      type: object
      additionalProperties: false
      required: [by, why]
      properties:
        by: {type: string, minLength: 1, maxLength: 200, description: Who orders it; kept in the journals}
        why: {type: string, minLength: 1, maxLength: 200, description: What was repaired; kept in the journals}
    DeviceTrust:
      type: object
      required: [host, clearedOn, missed]
      properties:
        host: {$ref: "#/components/schemas/HostId"}
        clearedOn:
          type: array
          description: The hosts whose agents had distrusted the devices
          items: {$ref: "#/components/schemas/HostId"}
        missed:
          type: array
          description: The agents that did not take the order, and may still distrust the devices
          items:
            type: object
            required: [agent, code, detail]
            properties:
              agent: {$ref: "#/components/schemas/HostId"}
              code: {type: string}
              detail: {type: string}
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
          description: Without their own wait; each id only once
        wait: {$ref: "#/components/schemas/Wait"}
    Evacuation:
      type: object
      additionalProperties: false
      properties:
        requestId:
          type: string
          maxLength: 27
          description: Each request's id is this, a dot and the VM's UUID. Generated if missing
        destinations:
          type: array
          maxItems: 64
          items: {$ref: "#/components/schemas/HostName"}
          description: The VMs are spread over these by their UUIDs, so a repeated call places them alike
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
              answer:
                description: The body that it would have had alone
                anyOf:
                  - {$ref: "#/components/schemas/Allow"}
                  - {$ref: "#/components/schemas/Pending"}
                  - {$ref: "#/components/schemas/Refuse"}
                  - {$ref: "#/components/schemas/Problem"}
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
        counter: {type: integer, minimum: 1, description: the incarnation from life.counter of the host}
        bootId: {type: string, format: uuid}
        by: {type: string, minLength: 1, maxLength: 40, description: Who confirms it; stored in the cell record}
        why: {type: string, minLength: 1, maxLength: 120, description: What was checked; stored in the cell record}
        overrideStorm: {type: boolean, default: false, description: fence the host beyond the storm guard's limit}
    ConfirmTaken:
      type: object
      required: [host, counter, takenBy, refusedBy]
      properties:
        host: {$ref: "#/components/schemas/HostId"}
        counter: {type: integer}
        takenBy: {type: array, items: {$ref: "#/components/schemas/HostId"}}
        refusedBy: {type: array, items: {$ref: "#/components/schemas/AgentRefusal"}}
    StartRequest:
      type: object
      additionalProperties: false
      required: [vm, lastHost, destination]
      properties:
        vm: {$ref: "#/components/schemas/VmName"}
        lastHost:
          $ref: "#/components/schemas/HostName"
          description: Where the VM ran last according to the caller
        destination: {$ref: "#/components/schemas/HostName"}
        siblings:
          type: array
          maxItems: 64
          items: {$ref: "#/components/schemas/HostName"}
          description: Peers that the caller trusts; asked to write the permit after the destination and before others
        requestId:
          $ref: "#/components/schemas/RequestId"
          description: Idempotency key; generated if missing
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
        reason: {type: string, description: "stable code: the fencing method, the reason, or what is awaited"}
        round: {type: integer, description: how often the request was evaluated}
        request: {$ref: "#/components/schemas/Question"}
        vmName: {type: string, description: absent if this coordinator does not know it}
        detail: {type: string, description: absent while it is PENDING}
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
        remedy: {type: string, description: "what to do about it; a verdict has wouldChange instead"}
        field: {type: string, description: The field of a refused policy that is at fault}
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
            - failover-suspended
            - throttled
            - siblings-required
            - vm-not-protected
            - not-suspected
            - cancelled
            - request-id-conflict
        reason: {type: string, description: the same as code}
        evidence: {type: array, items: {$ref: "#/components/schemas/Evidence"}}
        wouldChange: {type: string, description: what would change the answer}
    Status:
      type: object
      required: [verdict, warnings, cells]
      properties:
        verdict: {$ref: "#/components/schemas/Health", description: "The worst of the cells"}
        warnings: {type: array, items: {type: string}, description: "What is unsafe about access to this coordinator"}
        cells: {type: array, items: {$ref: "#/components/schemas/CellStatus"}}
    VmListing:
      description: "Every VM that is not stopped, by cell, host and name."
      type: object
      required: [cells]
      properties:
        cells: {type: array, items: {$ref: "#/components/schemas/CellVms"}}
    VmStory:
      description: "How a VM is, and how it came to that."
      type: object
      required: [cell, headline, condition, vmClass, failedStarts, steps, historyTrouble]
      properties:
        cell: {type: string}
        headline: {type: string, description: "One sentence, such as 'db1 is down. It last ran on kvm1.'"}
        condition: {$ref: "#/components/schemas/VmCondition"}
        host:
          oneOf: [{$ref: "#/components/schemas/HostCondition"}, {type: "null"}]
          description: "The condition of the VM's host; null if that host has left the cell"
        vmClass: {type: string, description: "Protected, best-effort, ignore or leaving"}
        failedStarts:
          type: array
          items: {$ref: "#/components/schemas/FailedStart"}
          description: >
            Since it last ran or an operator cleared them, the latest last. steps has earlier ones too
        steps:
          type: array
          items: {$ref: "#/components/schemas/Step"}
          description: "What this coordinator saw happen to the VM and to its hosts, oldest first; the latest 50"
        historyTrouble: {type: string, description: "Why steps could not be read; empty if they could"}
    Hosts:
      description: >
        Every host with the evidence behind its state. It grows with the square of the cell's size; Status does not.
      type: object
      required: [verdict, cells]
      properties:
        verdict: {$ref: "#/components/schemas/Health"}
        warnings: {type: [array, "null"], items: {type: string}}
        cells: {type: array, items: {$ref: "#/components/schemas/CellHosts"}}
    HostDetail:
      description: "The fields of Host, and these."
      allOf: [{$ref: "#/components/schemas/Host"}]
      type: object
      required: [cell, claims, permits]
      properties:
        cell: {type: string}
        failover: {oneOf: [{$ref: "#/components/schemas/Failover"}, {type: "null"}]}
        life:
          oneOf: [{$ref: "#/components/schemas/Incarnation"}, {type: "null"}]
          description: "Its newest incarnation in the cell record"
        lost: {oneOf: [{$ref: "#/components/schemas/LostVmList"}, {type: "null"}]}
        own:
          oneOf: [{$ref: "#/components/schemas/OwnReport"}, {type: "null"}]
          description: "Null while its agent does not answer"
        claims: {type: array, items: {$ref: "#/components/schemas/Claim"}}
        permits: {type: array, items: {$ref: "#/components/schemas/Permit"}, description: "From and to it"}
        incident: {$ref: "#/components/schemas/Incident", description: "Absent unless it has failed"}
        vmConditions:
          type: array
          items: {$ref: "#/components/schemas/VmCondition"}
          description: "The VMs that are on it or were last"
    Decisions:
      description: "Each list newest first. The first release has no fence requests."
      type: object
      required: [decisions, operators]
      properties:
        decisions: {type: array, items: {$ref: "#/components/schemas/Decision"}}
        operators: {type: array, items: {$ref: "#/components/schemas/OperatorAct"}}
        fenceRequests: {type: [array, "null"], items: {$ref: "#/components/schemas/FenceAnswer"}}
    Events:
      description: "Newest first."
      type: object
      required: [events]
      properties:
        events: {type: array, items: {$ref: "#/components/schemas/Event"}}
    IncidentList:
      type: object
      required: [incidents]
      properties:
        incidents:
          type: array
          items:
            type: object
            required: [id, host, atMs, sinceMs, planned, restarted, down, outcome, vms]
            properties:
              id: {type: string, description: "As in status and notifications; up to 0.4, of its host-down event"}
              host: {type: string}
              atMs: {type: integer, description: When the host was last seen}
              sinceMs: {type: integer, description: The time of its first event}
              backMs: {type: [integer, "null"], description: When the host was back}
              untilMs: {type: [integer, "null"], description: "The time of its last event, once the host is back"}
              planned: {type: boolean, description: "The host was shut down in order, or was drained empty"}
              restarted: {type: integer, description: VMs that ran again}
              down: {type: integer, description: VMs that have not been seen running since}
              outcome: {type: string}
              title: {type: string, description: As in Incident}
              vms:
                type: array
                description: The VMs that it has stopped, the longest outage first
                items:
                  type: object
                  required: [vm]
                  properties:
                    vm: {$ref: "#/components/schemas/VmId"}
                    downMs: {type: [integer, "null"], description: From atMs until it ran again; null if it has not}
    Reports:
      type: object
      required: [reports, next]
      properties:
        next: {type: string}
        reports:
          type: array
          items:
            type: object
            required: [atMs, origin, source, number, kind, host, text, evidence]
            properties:
              atMs: {type: integer}
              origin: {type: string, description: The random name of the history that recorded it}
              source: {type: string, description: "e: a change; r, d, f: a verdict for recovery, a start or a fence"}
              number: {type: integer}
              cell: {type: [string, "null"]}
              kind: {type: string}
              host: {type: string}
              vm: {type: [string, "null"]}
              text: {type: string}
              evidence: {type: string, description: A JSON array}
              code: {type: [string, "null"]}
              destination: {type: [string, "null"]}
    Audit:
      description: "Newest first."
      type: object
      required: [calls]
      properties:
        calls: {type: array, items: {$ref: "#/components/schemas/Call"}}
    Liveness:
      description: "Whether the coordinator works. It says nothing about any host."
      type: object
      required: [status, cells, history]
      properties:
        status: {type: string, description: "Up, or stopped after a fault"}
        cells: {type: array, items: {$ref: "#/components/schemas/CellAgents"}}
        history: {$ref: "#/components/schemas/HistoryState"}
    CloudStackReport:
      type: object
      required: [cells]
      properties:
        cells: {type: array, items: {$ref: "#/components/schemas/CellFindings"}}
    PermitChanged:
      description: "A permit that was redeemed or ended."
      type: object
      required: [permit]
      properties:
        permit: {$ref: "#/components/schemas/Permit"}
    PermitEnding:
      description: "The permit ends once its destination sees that the VM is not there."
      type: object
      required: [id, detail]
      properties:
        id: {type: integer}
        detail: {type: string}
    Caller:
      type: object
      required: [role]
      properties:
        name: {type: [string, "null"], description: "Null without authentication"}
        role: {type: string}
    AgentRefusal:
      type: object
      required: [agent, code, detail]
      properties:
        agent: {type: string}
        code: {type: string}
        detail: {type: string}
    Question:
      description: "The request as it was asked."
      type: object
      required: [vm, lastHost, destination, siblings, priority]
      properties:
        vm: {type: string}
        lastHost: {type: string}
        destination: {type: string}
        siblings: {type: array, items: {type: string}}
        priority: {type: integer}
        cell: {type: string}
    Health:
      description: "The severity of a cell's first finding: none or info, warning, critical."
      type: string
      enum: [healthy, degraded, critical]
    CellStatus:
      description: "What is happening in one cell, most urgent first."
      type: object
      required: [cell, verdict, headline, nextStep, findings, summary, outlook, incidents, vmCounts, vms, hosts, alerts,
                 failover, risks]
      properties:
        recovery: {type: string, enum: ["off", manual, restart], description: "The mode of automatic recovery"}
        migrations: {type: array, items: {$ref: "#/components/schemas/MigrationProgress"}}
        cell: {type: string}
        verdict: {$ref: "#/components/schemas/Health"}
        headline: {type: string, description: "The text of the first finding, or else how many hosts and VMs run"}
        nextStep: {type: string, description: "That of the first finding; empty if there is nothing to do"}
        findings:
          type: array
          items: {$ref: "#/components/schemas/Finding"}
          description: "All that is wrong or planned, the most harmful first"
        summary:
          type: array
          items: {type: string}
          description: >
            The headline, then the other findings about incidents, VMs and planned work, and without an incident how
            many hosts and VMs run
        outlook: {type: string, description: "The field failover in words"}
        incidents:
          type: array
          items: {$ref: "#/components/schemas/Incident"}
          description: "The failed hosts, newest first"
        vmCounts: {$ref: "#/components/schemas/VmCounts"}
        vms:
          type: array
          items: {$ref: "#/components/schemas/VmCondition"}
          description: >
            The VMs that have a VmCondition.reason and are not merely at risk, those that are down first; at     most
            200. GET /v1/vms has all VMs
        hosts:
          type: array
          items: {$ref: "#/components/schemas/HostCondition"}
          description: "Every host but those that were removed"
        alerts:
          type: array
          items: {$ref: "#/components/schemas/Alert"}
          description: >
            Every alert of the cell once. Those about a host or VM are repeated in its condition. Recovery's own
            alerts are left out, because vms and risks say the same in more detail. So is the alert of a hold,
            which is a finding
        failover: {$ref: "#/components/schemas/Failover"}
        risks: {$ref: "#/components/schemas/Risks"}
        coordinators: {$ref: "#/components/schemas/CoordinatorCount"}
    Finding:
      description: "One thing that is wrong in a cell, or with severity info one that is planned."
      type: object
      required: [code, severity, text, nextStep, vms]
      properties:
        code: {type: string, description: "That of an alert, or one that the reference of monitoring lists"}
        severity: {$ref: "#/components/schemas/Severity"}
        text: {type: string}
        nextStep: {type: string, description: "What an operator should do; empty if nothing"}
        host: {type: [string, "null"], description: "Null if it concerns the whole cell or only VMs"}
        vms: {type: array, items: {$ref: "#/components/schemas/VmRef"}}
    Severity:
      description: "How soon an operator should look."
      type: string
      enum: [info, warning, critical]
    CoordinatorCount:
      description: "The coordinators in the file coordinators beside coordinator.yaml. Absent without that file."
      type: object
      required: [listed, running, down, tooFew]
      properties:
        listed: {type: integer}
        running: {type: integer}
        down:
          type: array
          items: {type: string}
          description: "Those that do not answer, by host or else by address"
        tooFew:
          type: boolean
          description: "They would be gone before the cell has lost two more hosts, although it could survive that"
    CellVms:
      type: object
      required: [cell, vms]
      properties:
        cell: {type: string}
        vms: {type: array, items: {$ref: "#/components/schemas/VmCondition"}}
    VmCondition:
      description: "How one VM is. It holds no age, so it changes only when the VM does."
      type: object
      required: [vm, name, state, host, code, reason, nextStep, alerts]
      properties:
        vm: {type: string, description: "The UUID"}
        name: {type: string, description: "The UUID if this coordinator never learnt the name"}
        state: {$ref: "#/components/schemas/VmState"}
        host: {type: string, description: "Where it is, or was last"}
        destination: {type: [string, "null"], description: "Where it is being started or migrated"}
        code:
          type: string
          description: >
            Stable name of the reason; empty if there is none. A running VM may have at-risk,     risk-accepted or
            older-agent
        reason:
          type: string
          description: >
            Sentences on why it does not run, does not move or would not come back, with libvirt's reason first.
            Empty while all goes as it should, also during a failover
        nextStep: {type: string, description: "What an operator should do; empty if nothing"}
        alerts:
          type: array
          items: {$ref: "#/components/schemas/Alert"}
          description: "Those that concern it, each naming only this VM in Alert.vms"
    HostCondition:
      description: "How one host is."
      type: object
      required: [host, state, text, nextStep, selfFencing, drained, drain, remaining, vms, alerts]
      properties:
        host: {type: string}
        state: {$ref: "#/components/schemas/HostState"}
        text: {type: string, description: "The state in one or two sentences that name the host"}
        nextStep: {type: string, description: "What an operator should do; empty if nothing"}
        selfFencing: {$ref: "#/components/schemas/SelfFencing"}
        drained: {type: boolean, description: "A drain is ordered, so recovery places no VM there"}
        drain:
          type: string
          enum: ["", draining, blocked, drained]
          description: "How far the drain is. Only a host that is known to have no VM is drained"
        remaining:
          type: array
          items: {$ref: "#/components/schemas/VmRef"}
          description: "The VMs that a drain has yet to move"
        vms: {type: integer, description: "How many VMs have it as their VmCondition.host"}
        alerts:
          type: array
          items: {$ref: "#/components/schemas/Alert"}
          description: "Those that concern it, whichever host raised them"
        suspendedForMs: {type: integer, description: How long a hold keeps it from being fenced; absent without one}
        drainedForReboot: {type: boolean, description: "The drain is that of qf cell reboot, which also ends it"}
    FailedStart:
      description: "How often starts or migrations failed in one way on one host."
      type: object
      required: [host, kind, count, reason]
      properties:
        host: {type: string}
        kind:
          type: string
          description: "Start (libvirt failed), image-lock, refused (the host was not ready) or migration"
        count: {type: integer}
        reason: {type: string, description: "The latest one, in libvirt's own words if it came from there"}
    Step:
      description: "One sentence of the story."
      type: object
      required: [atMs, kind, failure, text]
      properties:
        atMs: {type: integer, description: "Unix time"}
        kind: {type: string, description: "As in GET /v1/events"}
        failure:
          type: boolean
          description: "Whether it tells of something that went wrong. An allow is a permit, not yet a start"
        text: {type: string}
    CellHosts:
      type: object
      required: [cell, verdict, problems, hosts, claims, permits]
      properties:
        cell: {type: string}
        verdict: {$ref: "#/components/schemas/Health"}
        problems:
          type: array
          items: {type: string}
          description: "One line for each reason why the cell is not healthy"
        failover: {oneOf: [{$ref: "#/components/schemas/Failover"}, {type: "null"}]}
        risks: {oneOf: [{$ref: "#/components/schemas/Risks"}, {type: "null"}]}
        recordVersion: {type: [integer, "null"], description: "Null while no agent shows the cell record"}
        hosts: {type: array, items: {$ref: "#/components/schemas/Host"}}
        claims: {type: array, items: {$ref: "#/components/schemas/Claim"}}
        permits: {type: array, items: {$ref: "#/components/schemas/Permit"}}
        status: {oneOf: [{$ref: "#/components/schemas/CellStatus"}, {type: "null"}]}
        usage: {type: array, items: {$ref: "#/components/schemas/HostLoad"}, description: Absent where recovery is off}
    UsageReport:
      type: object
      required: [cells]
      properties:
        cells:
          type: array
          items:
            type: object
            required: [cell, hosts]
            properties:
              cell: {type: string}
              hosts:
                type: array
                items: {$ref: "#/components/schemas/HostLoad"}
                description: Those whose agents have reported lately; none where recovery is off
    HostLoad:
      description: The CPU figures are absent from an agent before release 0.5.
      type: object
      required: [host, totalMiB, availableMiB, configuredMiB, away]
      properties:
        host: {type: string}
        totalMiB: {type: integer}
        availableMiB: {type: integer, description: With free huge pages and what ZFS's cache would give back}
        configuredMiB: {type: integer, description: Of its running VMs}
        cpus: {type: integer}
        cpuPercent: {type: integer, description: "Of all its CPUs, smoothed over about a minute"}
        away:
          type: array
          items: {type: string}
          description: The UUIDs of the VMs that recovery has moved away from it and that are not on their way back
        vms:
          type: array
          description: Its running VMs, the largest first; absent unless the request asks for them
          items:
            type: object
            required: [vm, memoryMiB]
            properties:
              vm: {type: string}
              memoryMiB: {type: integer, description: As configured}
              residentMiB: {type: integer, description: Of its process; absent until the agent has measured it}
              cpuPercent: {type: integer, description: 100 is one full CPU}
    Host:
      description: >
        What a host says of itself, and how its peers see it. Its own fields are null while its agent does not answer.
      type: object
      required: [host, state, agent, seenBy]
      properties:
        host: {type: string}
        state:
          type: string
          enum: [starting, joining, joined, latched, silent, suspected, claimed, proven-gone, shut-down, expected,
                 leaving, removed]
          description: "Mapped from condition, in the words of the first release"
        agent:
          type: string
          enum: [answers, silent, unreadable, untried]
          description: "Answers, silent, unreadable or untried"
        agentDetail: {type: string}
        agentAgeMs: {type: integer}
        phase: {type: [string, "null"]}
        counter: {type: [integer, "null"]}
        leaseLive: {type: [boolean, "null"]}
        leaseRemainingMs: {type: [integer, "null"]}
        leaseRenewedBy: {type: [string, "null"]}
        vms: {type: [array, "null"], items: {$ref: "#/components/schemas/ListedVm"}}
        vmsComplete: {type: [boolean, "null"]}
        version:
          type: string
          description: "The release of its agent, or `before 0.4`. Absent while the agent does not answer"
        lastVmNames:
          type: [object, "null"]
          additionalProperties: {type: string}
          description: "Of a silent host: the names of its VMs by UUID"
        cluster: {oneOf: [{$ref: "#/components/schemas/Cluster"}, {type: "null"}]}
        seenBy: {type: array, items: {$ref: "#/components/schemas/Sighting"}}
        condition: {$ref: "#/components/schemas/HostCondition"}
    Incarnation:
      type: object
      required: [counter, gone]
      properties:
        counter: {type: integer}
        bootId: {type: [string, "null"]}
        gone: {type: boolean}
    LostVmList:
      description: "The VMs that the host had when it fell silent."
      type: object
      required: [code, detail, vms]
      properties:
        code: {type: string, description: "Why there is no such list; empty if there is"}
        detail: {type: string}
        vms: {type: array, items: {type: string}}
    OwnReport:
      type: object
      required: [bootId, keeper, storages, alerts]
      properties:
        bootId: {type: string}
        terms: {oneOf: [{$ref: "#/components/schemas/Terms"}, {type: "null"}]}
        keeper: {$ref: "#/components/schemas/Keeper"}
        storageRenewalAgeMs: {type: [integer, "null"]}
        networkRenewalAgeMs: {type: [integer, "null"]}
        storages: {type: array, items: {$ref: "#/components/schemas/Storage"}}
        alerts:
          type: array
          items: {$ref: "#/components/schemas/RaisedAlert"}
          description: "As its agent raises them, also about other hosts"
    Claim:
      description: "A fence claim in the cell record."
      type: object
      required: [token, suspect, counter, stage, evidence]
      properties:
        token: {type: integer}
        suspect: {type: string}
        counter: {type: integer, description: "The suspect's incarnation"}
        claimer: {type: [string, "null"]}
        stage: {type: string}
        rung:
          type: [string, "null"]
          description: "The fencing method; null until the claim is proven, as is the level"
        level: {type: [string, "null"]}
        evidence: {type: string}
    Permit:
      description: "A permit in the cell record."
      type: object
      required: [id, requestId, vm, lastHost, destination, destinationCounter, stage, rung]
      properties:
        id: {type: integer}
        requestId: {type: string}
        vm: {type: string}
        lastHost: {type: string}
        destination: {type: string}
        destinationCounter: {type: integer}
        stage: {type: string}
        rung: {type: string, description: "The fencing method that it rests on"}
    Notifications:
      type: object
      required: [cells]
      properties:
        cells:
          type: array
          items:
            type: object
            properties:
              cell: {type: string}
              coordinator: {type: string, description: "The common name in its certificate"}
              process: {type: string, description: "Changes with each start"}
              startedMs: {type: integer}
              ready: {type: boolean, description: "False during its first seconds, in which it only listens"}
              seesCell: {type: boolean, description: "At least half of the hosts that should be up answer it"}
              receivers:
                type: array
                items:
                  type: object
                  properties:
                    receiver: {type: string}
                    turn: {type: integer, description: "The coordinator with the lowest sends"}
                    triedMs: {type: integer, description: "The time of its latest attempt, or 0"}
                    trouble: {type: string, description: "Empty unless that attempt failed"}
                    probeTrouble: {type: [string, "null"], description: "Null unless its latest probe failed"}
              version: {type: string}
              notices: {type: array, items: {$ref: "#/components/schemas/Notice"}}
    Notice:
      description: One message to the receivers
      type: object
      properties:
        id: {type: string, description: "A duplicate has the same"}
        number: {type: integer, description: "Its place among the messages of its topic, from 1"}
        follows: {type: array, items: {type: string}, description: "The ids of the messages that it updates"}
        atMs: {type: integer}
        topic:
          type: object
          properties:
            code: {type: string, description: "host-failed, host-shut-down, vms-down, vms-restarted, cell-unreachable, cell-shutdown, or an alert's"}
            incident: {type: string, description: "The incident's id, or empty"}
            severity: {type: string, description: "info, warning or critical"}
        content:
          type: object
          properties:
            phase: {type: string, enum: [begun, overdue, settled, over]}
            sinceMs: {type: integer}
            hosts: {type: array, items: {type: string}}
            vms: {type: array, items: {type: string}, description: "UUIDs; for an incident, of VMs that do not run yet"}
            title: {type: string}
            lines: {type: array, items: {type: string}}
        pending: {type: array, items: {type: string}, description: "The receivers that have yet to accept it"}
        delivered: {type: array, items: {type: string}}
        late: {type: array, items: {type: string}, description: "Receivers that got it although a coordinator dropped it"}
    TestResults:
      type: object
      required: [results]
      properties:
        results:
          type: array
          items:
            type: object
            properties:
              cell: {type: string}
              coordinator: {type: string}
              receiver: {type: string}
              trouble: {type: string, description: "Empty if the receiver accepted the message"}
    Incident:
      description: >
        A host that has failed or was shut down, and what became of its VMs. It lasts until the host is back and
        recovery has no VM of it left to start.
      type: object
      required: [host, headline, vms, moved, nextStep]
      properties:
        host: {type: string}
        agoMs:
          type: [integer, "null"]
          description: "Since the host was last seen; null if no agent and not this coordinator saw it go"
        headline:
          type: string
          description: >
            Such as "kvm1 failed 14 s ago. 19 VMs restart in about 11 s." or "kvm1 failed 2 min ago and is     fenced.
            14 VMs moved, 5 are down."
        restartInMs:
          type: [integer, "null"]
          description: >
            Estimate of the time until its VMs can start elsewhere; null if it is fenced already, or if waiting
            would not fence it
        vms: {$ref: "#/components/schemas/VmCounts", description: "The VMs that it had, by their present state"}
        moved: {type: integer, description: "How many of them run on another host"}
        title:
          type: string
          description: >
            The host and what happened to it, such as "kvm1 failed" or "kvm1 was reset on the order of ann (cable two)"
        id: {type: [string, "null"], description: "The host and the incarnation that ended, such as kvm1-7"}
        planned: {type: boolean, description: "The host was shut down in order, was drained empty, or is silent on hold"}
        vmIds: {type: [array, "null"], items: {type: string}, description: "The UUIDs of the VMs that it had"}
        downMs: {type: [integer, "null"], description: "The longest time until one of them ran again"}
        nextStep: {type: string, description: "What an operator should do about the host; empty if nothing"}
    Decision:
      description: "One verdict on a start request."
      type: object
      required: [seq, at, id, round, vm, lastHost, destination, siblings, verdict, reason, detail, tookMs, evidence]
      properties:
        seq: {type: integer}
        at: {type: string}
        id: {type: string}
        round: {type: integer}
        cell: {type: [string, "null"]}
        vm: {type: string}
        vmName: {type: string}
        lastHost: {type: string}
        destination: {type: string}
        siblings: {type: array, items: {type: string}}
        verdict: {type: string}
        reason: {type: string}
        detail: {type: string}
        tookMs: {type: integer}
        evidence: {type: array, items: {$ref: "#/components/schemas/Evidence"}}
        permit: {$ref: "#/components/schemas/Permit"}
    OperatorAct:
      description: "An operator's confirmation that a host is dead."
      type: object
      required: [at, what, cell, host, counter, by, why, result, detail]
      properties:
        at: {type: string}
        what:
          type: string
          enum: [confirm-dead, fence, hold, release-hold, trust-device]
          description: A hold or release concerns the whole cell, and is filed under its first host with counter 0
        cell: {type: string}
        host: {type: string}
        counter: {type: integer}
        by: {type: string}
        why: {type: string}
        result: {type: string, description: "Taken, or the code of the refusal"}
        detail: {type: string}
    Event:
      description: "One row of GET /v1/events."
      type: object
      required: [id, atMs, kind, host, text, evidence]
      properties:
        id: {type: string}
        atMs: {type: integer}
        cell: {type: [string, "null"]}
        kind: {type: string, description: "As the parameter kind of GET /v1/events lists them"}
        host: {type: string, description: "For an event of a VM, its last host"}
        vm: {type: [string, "null"]}
        text: {type: string}
        code: {type: [string, "null"], description: "Of a verdict"}
        destination: {type: [string, "null"], description: "Of a start request"}
        wouldChange: {type: string}
        evidence: {type: array, items: {$ref: "#/components/schemas/Evidence"}}
        vmName: {type: string, description: "Absent if this coordinator does not know it"}
        incident: {type: string, description: "The id of the incident that it belongs to"}
    Call:
      description: "One call that asked for a change."
      type: object
      required: [seq, at, by, authenticated, address, call, status, why]
      properties:
        seq: {type: integer}
        at: {type: string}
        by: {type: string}
        authenticated: {type: boolean, description: "False if by is only what the caller claimed"}
        address: {type: string}
        call: {type: string}
        status: {type: integer, description: "0 if the caller hung up before the answer"}
        why: {type: string}
    CellAgents:
      type: object
      required: [cell, agents, answering]
      properties:
        cell: {type: string}
        agents: {type: integer}
        answering: {type: integer}
    HistoryState:
      type: object
      required: [state, trouble, queued, lost]
      properties:
        state: {type: string, description: "Ok or failing"}
        trouble: {type: string}
        queued: {type: integer}
        lost: {type: integer}
    CellFindings:
      type: object
      required: [cell, findings]
      properties:
        cell: {type: string}
        findings: {type: array, items: {$ref: "#/components/schemas/CheckResult"}}
    VmCounts:
      description: "How many VMs are in each VmState. Stopped VMs are not counted."
      type: object
      required: [running, paused, migrating, unknown, waiting, restarting, down]
      properties:
        running: {type: integer}
        paused: {type: integer}
        migrating: {type: integer}
        unknown: {type: integer}
        waiting: {type: integer}
        restarting: {type: integer}
        down: {type: integer}
    Alert:
      description: "Something that an operator should know, raised by an agent or by the coordinator."
      type: object
      required: [code, severity, text, nextStep, vms, raisedBy]
      properties:
        code: {type: string}
        severity: {$ref: "#/components/schemas/Severity"}
        text: {type: string}
        nextStep: {type: string, description: "Empty for a code that this release does not know"}
        host:
          type: [string, "null"]
          description: "The host that it concerns; null if it concerns the whole cell or only VMs"
        vms: {type: array, items: {$ref: "#/components/schemas/VmRef"}, description: "The VMs that it concerns"}
        raisedBy:
          type: array
          items: {type: string}
          description: "The hosts whose agents raise it; empty if the coordinator does"
    VmState:
      description: >
        The one state of a VM. One that cannot write is paused, with the code vms-frozen, vm-disk-failed, vm-disk-full
        or vm-disk-hangs.
      type: string
      enum: [running, paused, migrating, unknown, waiting, restarting, down, stopped]
    HostState:
      description: "The one state of a host."
      type: string
      enum: [up, joining, awaiting-release, agent-away, unreachable, cut-off, lease-lost, suspected, fencing, fenced,
             shut-down, expected, leaving, removed]
    SelfFencing:
      description: "Whether waiting would prove a host fenced if it fell silent, as its peers see it."
      type: string
      enum: [ready, idle, unavailable, unknown]
    ListedVm:
      type: object
      required: [vm, name, state]
      properties:
        vm: {type: string}
        name: {type: string}
        state: {type: string, description: "In libvirt's words"}
    Cluster:
      description: "The Hazelcast cluster as the host sees it."
      type: object
      required: [state, hosts, locksHeld]
      properties:
        state: {type: string, enum: ["off", joining, joined]}
        hosts: {type: array, items: {type: string}}
        locksHeld: {type: array, items: {type: string}, description: "The suspects whose fencing lock it holds"}
    Sighting:
      description: "The host as one peer sees it. A null age means never."
      type: object
      required: [who, counter, planes, suspected, timeRung, vms, vmsComplete]
      properties:
        who: {type: string}
        counter: {type: integer}
        phase: {type: [string, "null"]}
        storageAgeMs: {type: [integer, "null"]}
        networkAgeMs: {type: [integer, "null"]}
        planes:
          type: object
          additionalProperties: {type: [integer, "null"]}
          description: "The age of the last message on each network"
        suspected: {type: boolean}
        terms: {oneOf: [{$ref: "#/components/schemas/Terms"}, {type: "null"}]}
        timeRung: {$ref: "#/components/schemas/TimeProof"}
        ssh: {type: [boolean, "null"]}
        vms: {type: array, items: {type: string}, description: "In the last heartbeat"}
        vmsComplete: {type: boolean}
        lastRefusal: {type: string, description: "Why the peer's last attempt to fence it ended"}
        work: {$ref: "#/components/schemas/FencingWork"}
    Terms:
      description: "How and when a host fences itself."
      type: object
      required: [action, selfMs, actMs, watchdogMs, watchdog, armed, suspectMs]
      properties:
        action: {type: string}
        selfMs: {type: integer}
        actMs: {type: integer}
        watchdogMs: {type: integer}
        watchdog: {type: string}
        armed: {type: boolean}
        suspectMs: {type: integer}
    Keeper:
      description: "The process that feeds the watchdog."
      type: object
      required: [alive, watchdogOpen, latched]
      properties:
        alive: {type: boolean}
        watchdogOpen: {type: boolean}
        expiryInMs: {type: [integer, "null"]}
        latched: {type: boolean}
    Storage:
      description: "One quorum storage as the host reaches it."
      type: object
      required: [id, state, detail]
      properties:
        id: {type: string}
        state: {type: string}
        lastOkAgeMs: {type: [integer, "null"]}
        lastLatencyMs: {type: [integer, "null"]}
        detail: {type: string}
    RaisedAlert:
      type: object
      required: [code, text]
      properties:
        code: {type: string}
        text: {type: string}
    CheckResult:
      type: object
      required: [level, check, text, remedy]
      properties:
        level: {type: string, description: "OK, NOTE, WARN or FAIL"}
        check: {type: string}
        text: {type: string}
        remedy: {type: string}
    VmRef:
      description: "Names a VM."
      type: object
      required: [vm, name]
      properties:
        vm: {type: string}
        name: {type: string, description: "The UUID if the name is not known"}
    TimeProof:
      description: "Whether waiting proves the host fenced, and when."
      type: object
      required: [possible, reason]
      properties:
        possible: {type: boolean}
        reason: {type: string}
        opensInMs: {type: [integer, "null"]}
    FencingWork:
      description: "A peer's progress in fencing the host."
      type: object
      required: [stage, detail]
      properties:
        stage: {type: string}
        ssh: {type: [string, "null"]}
        promises: {type: [array, "null"], items: {type: string}}
        detail: {type: string}
