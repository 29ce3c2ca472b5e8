version: "2"

run:
  allow-serial-runners: true # two checkouts may be linted at once: one waits
  build-tags: [docker, e2e, envtest, explore, goproxy, gotestsum, helm, kubernetes, lines, page, powercuts, prometheus, stores]

linters:
  default: none
  enable:
    - copyloopvar
    - cyclop
    - depguard
    - errcheck
    - errorlint
    - forbidigo
    - funlen
    - govet
    - ineffassign
    - lll
    - misspell
    - nolintlint
    - revive
    - staticcheck
    - unused
  settings:
    # A function fits on a screen.
    funlen:
      lines: 60
      statements: 45
    lll:
      line-length: 160
    cyclop:
      max-complexity: 18
    staticcheck:
      checks: [all, -ST1000, -ST1003, -QF1008]
    nolintlint:
      require-explanation: true
      require-specific: true
    revive:
      enable-all-rules: false
      rules:
        - name: exported
        - name: package-comments
        - name: context-as-argument
        - name: error-naming
        - name: error-return
        - name: error-strings
        - name: increment-decrement
        - name: indent-error-flow
        - name: receiver-naming
        - name: redefines-builtin-id
        - name: superfluous-else
        - name: unreachable-code
        - name: unused-parameter
        - name: var-declaration
    forbidigo:
      analyze-types: true
      forbid:
        - pattern: ^time\.Sleep$
          msg: a reconcile never sleeps; it requeues
        - pattern: ^time\.(Now|Since|Until)$
          msg: time is an input here

    # The import rules of the design: imports point down.
    depguard:
      rules:
        etcd:
          list-mode: strict
          files: ["**/internal/lib/etcd/*.go", "!$test"]
          allow: [$gostd]
        advice:
          list-mode: strict
          files: ["**/internal/lib/{advice,message}/*.go", "!$test"]
          allow: [$gostd, github.com/quorate/quorate/internal/lib/advice, github.com/quorate/quorate/internal/lib/version]
        bounds:
          list-mode: strict
          files: ["**/internal/lib/bounds/*.go", "!$test"]
          allow: [$gostd, golang.org/x/time/rate]
        pki:
          list-mode: strict
          files: ["**/internal/lib/pki/*.go", "!**/hack/cluster/**", "!$test"]
          allow: [$gostd, github.com/quorate/quorate/internal/lib/usertext]
        control:
          list-mode: strict
          files: ["**/internal/member/memberapi/*.go", "!$test"]
          allow: [$gostd, github.com/quorate/quorate/internal/lib/etcd, github.com/quorate/quorate/internal/lib/timeline]
          deny:
            - {pkg: net, desc: "the types of the protocol stay free of network code"}
        plan:
          list-mode: strict
          files: ["**/internal/operator/plan/*.go", "**/internal/operator/plan/**/*.go", "!**/sim/**", "!$test"]
          allow:
            - $gostd
            - github.com/quorate/quorate/api/reason
            - github.com/quorate/quorate/internal/lib/advice
            - github.com/quorate/quorate/internal/lib/message
            - github.com/quorate/quorate/internal/operator/plan
            - github.com/quorate/quorate/internal/lib/etcd
            - github.com/quorate/quorate/internal/lib/timeline
            - github.com/quorate/quorate/internal/member/memberapi
          deny:
            - {pkg: github.com/quorate/quorate/internal/member/memberclient, desc: "the planner is pure"}
            - {pkg: github.com/quorate/quorate/internal/operator/plan/sim, desc: "the planner is pure"}
            - {pkg: context, desc: "the planner is pure"}
            - {pkg: log, desc: "the planner is pure"}
            - {pkg: net, desc: "the planner is pure"}
            - {pkg: os, desc: "the planner is pure"}
        # The planner's packages from the bottom up. Each is denied to those before it; see plan/doc.go.
        plan-decision:
          files: ["**/internal/operator/plan/{action,list,state}/*.go"]
          deny: [{pkg: github.com/quorate/quorate/internal/operator/plan/decision, desc: "imports point down"}]
        plan-objects:
          files: ["**/internal/operator/plan/{action,list,state,decision}/*.go"]
          deny: [{pkg: github.com/quorate/quorate/internal/operator/plan/objects, desc: "imports point down"}]
        plan-certificates:
          files: ["**/internal/operator/plan/{action,list,state,decision,objects}/*.go"]
          deny: [{pkg: github.com/quorate/quorate/internal/operator/plan/certificates, desc: "imports point down"}]
        plan-membership:
          files: ["**/internal/operator/plan/{action,list,state,decision,objects,certificates}/*.go"]
          deny: [{pkg: github.com/quorate/quorate/internal/operator/plan/membership, desc: "imports point down"}]
        plan-rollout:
          files: ["**/internal/operator/plan/{action,list,state,decision,objects,certificates,membership}/*.go"]
          deny: [{pkg: github.com/quorate/quorate/internal/operator/plan/rollout, desc: "imports point down"}]
        plan-maintenance:
          files: ["**/internal/operator/plan/{action,list,state,decision,objects,certificates,membership,rollout}/*.go"]
          deny: [{pkg: github.com/quorate/quorate/internal/operator/plan/maintenance, desc: "imports point down"}]
        plan-lifecycle:
          files: ["**/internal/operator/plan/{action,list,state,decision,objects,certificates,membership,rollout,maintenance}/*.go"]
          deny: [{pkg: github.com/quorate/quorate/internal/operator/plan/lifecycle, desc: "imports point down"}]
        plan-coldstart:
          files: ["**/internal/operator/plan/{action,list,state,decision,objects,certificates,membership,rollout,maintenance,lifecycle}/*.go"]
          deny: [{pkg: github.com/quorate/quorate/internal/operator/plan/coldstart, desc: "imports point down"}]
        plan-recovery:
          files: ["**/internal/operator/plan/{action,list,state,decision,objects,certificates,membership,rollout,maintenance,lifecycle,coldstart}/*.go"]
          deny: [{pkg: github.com/quorate/quorate/internal/operator/plan/recovery, desc: "imports point down"}]
        reason:
          files: ["**/api/reason/*.go", "!$test"]
          list-mode: strict
          allow: [$gostd]
        without-rules:
          files: ["**/internal/operator/act/*.go", "**/internal/operator/observe/**", "**/internal/operator/backups/**", "**/internal/operator/resource/*.go", "!$test"]
          list-mode: lax
          allow:
            - github.com/quorate/quorate/internal/operator/plan/action
            - github.com/quorate/quorate/internal/operator/plan/list
            - github.com/quorate/quorate/internal/operator/plan/state
          deny:
            - {pkg: github.com/quorate/quorate/internal/operator/plan, desc: "only the controller and the status need decisions; import plan/state or plan/action"}
        lib:
          files: ["**/internal/lib/**", "!$test"]
          list-mode: lax
          allow: [github.com/quorate/quorate/internal/lib]
          deny:
            - {pkg: github.com/quorate/quorate/internal, desc: "a shared package imports none of the programs"}
        retention:
          list-mode: strict
          files: ["**/internal/backup/retention/*.go", "!$test"]
          allow: [$gostd, github.com/quorate/quorate/api/v1alpha1]
          deny: &pure
            - {pkg: context, desc: "a pure function"}
            - {pkg: log, desc: "a pure function"}
            - {pkg: net, desc: "a pure function"}
            - {pkg: os, desc: "a pure function"}
        backupplan:
          list-mode: strict
          files: ["**/internal/operator/backups/backupplan/*.go", "!$test"]
          allow:
            - $gostd
            - github.com/quorate/quorate/api/reason
            - github.com/quorate/quorate/internal/lib/advice
            - github.com/quorate/quorate/internal/lib/message
            - github.com/quorate/quorate/internal/backup/backupformat
            - github.com/quorate/quorate/internal/member/memberapi
            - github.com/quorate/quorate/internal/operator/plan/state
          deny: *pure
        schedule-decisions:
          list-mode: strict
          files:
            - "**/internal/operator/backups/{summary,health}/*.go"
            - "**/internal/operator/backups/{schedule,storecheck,drill,archive,prune}/*.go"
            - "!**/internal/operator/backups/*/{observe,act,status}*.go"
            - "!$test"
          allow:
            - $gostd
            - k8s.io/apimachinery/pkg/apis/meta/v1
            - github.com/quorate/quorate/api/reason
            - github.com/quorate/quorate/api/v1alpha1
            - github.com/quorate/quorate/internal/backup/backupformat
            - github.com/quorate/quorate/internal/backup/retention
            - github.com/quorate/quorate/internal/lib/advice
            - github.com/quorate/quorate/internal/lib/message
            - github.com/quorate/quorate/internal/member/memberapi
            - github.com/quorate/quorate/internal/operator/backups/health
            - github.com/quorate/quorate/internal/operator/backups/summary
            - github.com/quorate/quorate/internal/operator/backups/timetable
          deny: *pure
        timetable:
          list-mode: strict
          files: ["**/internal/operator/backups/timetable/*.go", "!$test"]
          allow: [$gostd, github.com/robfig/cron/v3, github.com/quorate/quorate/api/reason, github.com/quorate/quorate/internal/backup/schedulename]
          deny: *pure
        snapshot:
          list-mode: strict
          files: ["**/internal/backup/backupformat/*.go", "!$test"]
          allow:
            - $gostd
            - github.com/quorate/quorate/internal/lib/advice
            - github.com/quorate/quorate/internal/lib/etcd
            - github.com/quorate/quorate/internal/lib/timeline
            - github.com/quorate/quorate/internal/lib/usertext
          deny:
            - {pkg: os, desc: "what a backup is stays pure"}
            - {pkg: net, desc: "what a backup is stays pure"}
        stores:
          files: ["**/*.go", "!**/internal/backup/store/*.go", "!**/hack/**/*.go", "!**/test/**/*.go", "!$test"]
          deny:
            - {pkg: gocloud.dev, desc: "only snapshot/store speaks to stores"}
            - {pkg: github.com/aws, desc: "only snapshot/store speaks to stores"}
            - {pkg: github.com/Azure, desc: "only snapshot/store speaks to stores"}
            - {pkg: cloud.google.com/go, desc: "only snapshot/store speaks to stores"}
            - {pkg: google.golang.org/api, desc: "only snapshot/store speaks to stores"}
        operator-without-clouds:
          files: ["**/controllers/*.go", "**/internal/operator/act/*.go", "**/internal/operator/backups/**", "**/internal/operator/observe/*.go", "**/internal/operator/resource/*.go", "**/internal/operator/stores/*.go", "**/cmd/operator/*.go", "**/cmd/member/*.go", "**/internal/member/*.go", "**/internal/member/**/*.go", "!$test"]
          deny:
            - {pkg: github.com/quorate/quorate/internal/backup/store$, desc: "cloud SDKs are for cmd/backup only"}
            - {pkg: github.com/quorate/quorate/internal/backup/job, desc: "cloud SDKs are for cmd/backup only"}
        status:
          files: ["**/internal/operator/status/*.go", "**/internal/operator/backups/**status*.go", "!$test"]
          deny:
            - {pkg: k8s.io/client-go, desc: "status is pure"}
            - {pkg: sigs.k8s.io/controller-runtime, desc: "status is pure"}
            - {pkg: github.com/quorate/quorate/internal/operator/act, desc: "imports point down"}
            - {pkg: github.com/quorate/quorate/internal/operator/observe, desc: "imports point down"}
        resource:
          files: ["**/internal/operator/resource/*.go", "!$test"]
          deny:
            - {pkg: k8s.io/client-go, desc: "builders are pure"}
            - {pkg: sigs.k8s.io/controller-runtime, desc: "builders are pure"}
        observe:
          files: ["**/internal/operator/observe/*.go", "**/internal/operator/backups/**observe*.go", "!$test"]
          deny:
            - {pkg: github.com/quorate/quorate/internal/operator/act, desc: "observe cannot write"}
            - {pkg: github.com/quorate/quorate/controllers, desc: "imports point down"}
        act:
          files: ["**/internal/operator/act/*.go", "**/internal/operator/backups/**", "!$test"]
          deny:
            - {pkg: github.com/quorate/quorate/controllers, desc: "imports point down"}
        member:
          files: ["**/internal/member/*.go", "**/internal/member/**/*.go", "!$test"]
          deny:
            - {pkg: github.com/quorate/quorate/controllers, desc: "the member knows neither operator nor Kubernetes"}
            - {pkg: github.com/quorate/quorate/internal/operator/plan, desc: "the member knows neither operator nor Kubernetes"}
            - {pkg: github.com/quorate/quorate/internal/operator/act, desc: "the member knows neither operator nor Kubernetes"}
            - {pkg: github.com/quorate/quorate/internal/operator/observe, desc: "the member knows neither operator nor Kubernetes"}
            - {pkg: github.com/quorate/quorate/api, desc: "the member knows neither operator nor Kubernetes"}
            - {pkg: k8s.io, desc: "the member knows neither operator nor Kubernetes"}
            - {pkg: sigs.k8s.io, desc: "the member knows neither operator nor Kubernetes"}
        # Its packages from the bottom up: etcdline, volume, boot, clientconn, filter, dbscan, server, restore, control, and member itself.
        member-etcdline:
          files: ["**/internal/member/etcdline/*.go", "**/internal/member/clientconn/*.go", "!$test"]
          list-mode: lax
          allow: [github.com/quorate/quorate/internal/member/memberapi]
          deny:
            - {pkg: github.com/quorate/quorate/internal/member$, desc: "imports point down"}
            - {pkg: github.com/quorate/quorate/internal/member/, desc: "imports point down"}
        member-volume:
          files: ["**/internal/member/volume/*.go", "!$test"]
          deny:
            - {pkg: github.com/quorate/quorate/internal/member/boot, desc: "imports point down"}
            - {pkg: github.com/quorate/quorate/internal/member/dbscan, desc: "imports point down"}
            - {pkg: github.com/quorate/quorate/internal/member/server, desc: "imports point down"}
            - {pkg: github.com/quorate/quorate/internal/member/restore, desc: "imports point down"}
            - {pkg: github.com/quorate/quorate/internal/member/control, desc: "imports point down"}
        member-boot:
          list-mode: strict
          files: ["**/internal/member/boot/*.go", "!$test"]
          allow:
            - $gostd
            - github.com/quorate/quorate/internal/member/memberapi
            - github.com/quorate/quorate/internal/lib/advice
            - github.com/quorate/quorate/internal/lib/etcd
            - github.com/quorate/quorate/internal/member/volume
          deny:
            - {pkg: context, desc: "the decision is pure"}
            - {pkg: net, desc: "the decision is pure"}
            - {pkg: os, desc: "the decision is pure"}
        member-filter:
          files: ["**/internal/member/filter/*.go", "**/internal/member/filter/*/*.go", "!$test"]
          list-mode: lax
          allow:
            - github.com/quorate/quorate/internal/member/clientconn
            - github.com/quorate/quorate/internal/member/etcdline
            - github.com/quorate/quorate/internal/member/filter/
          deny:
            - {pkg: github.com/quorate/quorate/internal/member$, desc: "imports point down"}
            - {pkg: github.com/quorate/quorate/internal/member/, desc: "imports point down"}
        member-dbscan:
          files: ["**/internal/member/dbscan/*.go", "!$test"]
          list-mode: lax
          allow:
            - github.com/quorate/quorate/internal/member/etcdline
            - github.com/quorate/quorate/internal/member/filter
            - github.com/quorate/quorate/internal/member/memberapi
            - github.com/quorate/quorate/internal/member/volume
          deny:
            - {pkg: github.com/quorate/quorate/internal/member$, desc: "imports point down"}
            - {pkg: github.com/quorate/quorate/internal/member/, desc: "imports point down"}
        member-crosscheck:
          files: ["**/internal/member/crosscheck/*.go", "!$test"]
          list-mode: lax
          allow:
            - github.com/quorate/quorate/internal/member/dbscan
            - github.com/quorate/quorate/internal/member/memberapi
            - github.com/quorate/quorate/internal/member/peercall
          deny:
            - {pkg: github.com/quorate/quorate/internal/member$, desc: "imports point down"}
            - {pkg: github.com/quorate/quorate/internal/member/, desc: "imports point down"}
        member-server:
          files: ["**/internal/member/server/*.go", "!$test"]
          deny:
            - {pkg: github.com/quorate/quorate/internal/member/boot, desc: "imports point down"}
            - {pkg: github.com/quorate/quorate/internal/member/restore, desc: "imports point down"}
            - {pkg: github.com/quorate/quorate/internal/member/control, desc: "imports point down"}
        member-restore:
          files: ["**/internal/member/restore/*.go", "!$test"]
          deny:
            - {pkg: github.com/quorate/quorate/internal/member/boot, desc: "imports point down"}
            - {pkg: github.com/quorate/quorate/internal/member/control, desc: "imports point down"}
        kubevalue:
          files: ["**/internal/explorer/kubevalue/*.go", "!$test"]
          deny:
            - {pkg: github.com/quorate/quorate, desc: "useful alone"}
            - {pkg: net, desc: "it speaks to nobody"}
            - {pkg: os, desc: "it speaks to nobody"}
        plugin:
          files: ["**/internal/plugin/**", "!$test"]
          deny:
            - {pkg: github.com/quorate/quorate/controllers, desc: "the plugin is not the operator"}
            - {pkg: github.com/quorate/quorate/internal/operator, desc: "the plugin is not the operator"}
            - {pkg: github.com/quorate/quorate/internal/plugin/plugintest, desc: "only tests use the fake session"}
        plugin-commands:
          files: ["**/internal/plugin/*/**", "!**/internal/plugin/commands/importer/**", "!$test"]
          deny:
            - {pkg: github.com/quorate/quorate/internal/plugin/commands, desc: "only the root command imports commands"}
        importer:
          files: ["**/internal/plugin/commands/importer/**", "!$test"]
          list-mode: lax
          allow: [github.com/quorate/quorate/internal/plugin/commands/importer/]
          deny:
            - {pkg: github.com/quorate/quorate/internal/plugin/commands, desc: "only the root command imports commands"}
        # No package of the standard library is allowed, so the plan of a move has neither a client nor a clock.
        moveplan:
          list-mode: strict
          files: ["**/internal/plugin/commands/importer/moveplan/*.go", "!$test"]
          allow: [github.com/quorate/quorate/internal/lib/etcd$]
        explorer:
          files: ["**/*.go", "!**/internal/explorer/**/*.go", "!**/internal/explorer/*.go", "!**/cmd/explorer/*.go", "!**/internal/plugin/**", "!**/cmd/kubectl-quorate/*.go", "!**/test/**/*.go", "!**/hack/pagetypes/*.go", "!$test"]
          deny:
            - {pkg: github.com/quorate/quorate/internal/explorer, desc: "the explorer is no part of the operator"}
            - {pkg: github.com/quorate/quorate/internal/explorer/keyspace, desc: "the operator never looks at keys"}
            - {pkg: github.com/quorate/quorate/internal/explorer/kubevalue, desc: "the operator never looks at values"}
        explorer-without-operator:
          files: ["**/internal/explorer/**", "**/cmd/explorer/*.go", "!$test"]
          deny:
            - {pkg: github.com/quorate/quorate/internal/operator, desc: "the explorer is not the operator"}
        embed:
          files: ["**/*.go", "!**/internal/member/*.go", "!**/internal/member/**/*.go", "!**/hack/**/*.go", "!**/test/**/*.go", "!$test"]
          deny:
            - {pkg: go.etcd.io/etcd/server/v3/embed, desc: "only the member embeds etcd"}
        cron:
          files: ["**/*.go", "!**/internal/operator/backups/timetable/*.go"]
          deny:
            - {pkg: github.com/robfig/cron, desc: "only timetable reads cron expressions: the library is wrong where clocks are put forward and back"}
        clientv3:
          files: ["**/*.go", "!**/internal/lib/etcdclient/*.go", "!**/internal/lib/etcdclient/**/*.go", "!**/internal/explorer/keyspace/*.go", "!**/internal/member/filter/locks.go", "!**/internal/member/filter/observers.go", "!**/hack/**/*.go", "!**/test/**/*.go", "!$test"]
          deny:
            - {pkg: go.etcd.io/etcd/client/v3, desc: "only etcdclient speaks to etcd, and keyspace, which is not part of the operator"}
  exclusions:
    generated: strict
    presets: [common-false-positives, std-error-handling]
    rules:
      # A marker or a URL cannot be wrapped.
      - linters: [lll]
        source: '^\s*// (\+|https?://\S+$)'
      - path: _test\.go|^test/
        linters: [funlen, cyclop]
      - path: _test\.go|^test/
        linters: [revive]
        text: exported|package-comments|context-as-argument
      # `// Name: what holds.` reads better in a block of constants.
      - linters: [revive]
        text: exported const
      # age now prefers post-quantum keys. Backups use X25519 keys, which every release of the age command can read.
      - linters: [staticcheck]
        text: 'SA1019: filippo\.io/age\.(GenerateX25519Identity|ParseRecipients) '
      # Sleeping is for those who have no reconcile to return to.
      - path-except: ^(controllers|internal/(operator|lib/pki))/
        linters: [forbidigo]
      # Reading the clock is only forbidden where everything must be repeatable.
      - path: ^(controllers|internal/operator/(act|fair|observe))/|^internal/operator/backups/(act|observe)_
        linters: [forbidigo]
        text: time is an input here
      - path: _test\.go
        linters: [forbidigo]

formatters:
  enable: [gofmt, goimports]
  settings:
    goimports:
      local-prefixes: [github.com/quorate/quorate]
  exclusions:
    generated: strict

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
  uniq-by-line: false
