package config

import (
	"strings"
	"text/template"

	"github.com/quorate/quorate/hack/cluster/internal/network"
	"github.com/quorate/quorate/hack/cluster/internal/state"
)

// PauseImage is the sandbox image, which holds a pod's namespaces. It is preloaded on every node.
const PauseImage = "quorate.local/pause:1"

// RenderNodeFiles returns the contents of a node's configuration files, keyed by path.
func RenderNodeFiles(l state.NodeLayout, c *state.Cluster) (map[string]string, error) {
	plan := c.Plan()
	values := nodeTemplateValues{
		NodeLayout: l, Domain: c.Domain, BindAddress: plan.BindAddress(), PauseImage: PauseImage,
		DNS: plan.DNSServiceIPs()[0].String(), ClusterCIDR: network.Join(plan.PodCIDRs()),
	}
	for _, p := range plan.NodePodCIDRs(l.Node.Index) {
		values.PodRanges = append(values.PodRanges, podRange{Subnet: p.String(), V6: p.Addr().Is6()})
	}
	files := map[string]string{}
	for path, t := range map[string]*template.Template{
		l.Path("containerd.toml"):         containerdTemplate,
		l.Path("kubelet.yaml"):            kubeletTemplate,
		l.Path("kube-proxy.yaml"):         kubeProxyTemplate,
		l.Path("cni", "quorate.conflist"): cniTemplate,
	} {
		var text strings.Builder
		if err := t.Execute(&text, values); err != nil {
			return nil, err
		}
		files[path] = text.String()
	}
	return files, nil
}

// nodeTemplateValues is the input of the templates below.
type nodeTemplateValues struct {
	state.NodeLayout
	Domain, BindAddress, DNS, ClusterCIDR, PauseImage string
	PodRanges                                         []podRange
}

type podRange struct {
	Subnet string
	V6     bool
}

func mustParseTemplate(name, text string) *template.Template {
	return template.Must(template.New(name).Option("missingkey=error").Parse(text))
}

// containerdTemplate sets restrict_oom_score_adj, because otherwise every sandbox fails on a host without CAP_SYS_RESOURCE.
var containerdTemplate = mustParseTemplate("containerd", `version = 2
root = "{{.Path "containerd"}}"
state = "{{.RunPath "containerd"}}"
disabled_plugins = [
  "io.containerd.snapshotter.v1.aufs", "io.containerd.snapshotter.v1.btrfs",
  "io.containerd.snapshotter.v1.devmapper", "io.containerd.snapshotter.v1.zfs",
]

[grpc]
  address = "{{.Socket}}"

[ttrpc]
  address = "{{.Socket}}.ttrpc"

[plugins."io.containerd.internal.v1.opt"]
  path = "{{.Path "containerd" "opt"}}"

[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "{{.PauseImage}}"
  restrict_oom_score_adj = true
  netns_mounts_under_state_dir = true
  disable_hugetlb_controller = true
  enable_unprivileged_ports = true
  enable_unprivileged_icmp = true
  stream_server_address = "127.0.0.1"
  stream_server_port = "0"

  [plugins."io.containerd.grpc.v1.cri".cni]
    bin_dir = "{{.Bin "cni"}}"
    conf_dir = "{{.Path "cni"}}"

  [plugins."io.containerd.grpc.v1.cri".containerd]
    snapshotter = "overlayfs"

    [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
      runtime_type = "io.containerd.runc.v2"
      base_runtime_spec = "{{.Path "`+RuntimeSpecFile+`"}}"

      [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc.options]
        Root = "{{.RunPath "runc"}}"
        SystemdCgroup = false
`)

var kubeletTemplate = mustParseTemplate("kubelet", `apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
address: "{{.BindAddress}}"
authentication:
  anonymous: {enabled: false}
  webhook: {enabled: true}
  x509: {clientCAFile: "{{.PKI "ca.crt"}}"}
authorization: {mode: Webhook}
tlsCertFile: "{{.PKI (print .Node.Name ".crt")}}"
tlsPrivateKeyFile: "{{.PKI (print .Node.Name ".key")}}"
containerRuntimeEndpoint: "unix://{{.Socket}}"
cgroupDriver: cgroupfs
cgroupRoot: "/{{.Cgroup}}"
{{if .Node.IsControlPlane}}registerWithTaints: [{key: node-role.kubernetes.io/control-plane, effect: NoSchedule}]
{{end}}failCgroupV1: false
failSwapOn: false
enforceNodeAllocatable: []
evictionHard:
  memory.available: 0%
  nodefs.available: 0%
  nodefs.inodesFree: 0%
  imagefs.available: 0%
  imagefs.inodesFree: 0%
imageGCHighThresholdPercent: 100
imageGCLowThresholdPercent: 99
clusterDomain: "{{.Domain}}"
clusterDNS: ["{{.DNS}}"]
resolvConf: ""
podLogsDir: "{{.Path "pod-logs"}}"
serializeImagePulls: false
configMapAndSecretChangeDetectionStrategy: Watch
# A test should not wait for a timer: these are shorter than an ordinary node's.
nodeStatusUpdateFrequency: 4s
nodeLeaseDurationSeconds: 12
syncFrequency: 5s
volumeStatsAggPeriod: 10s
kubeAPIQPS: 100
kubeAPIBurst: 200
eventRecordQPS: 0
`)

var kubeProxyTemplate = mustParseTemplate("kube-proxy", `apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
mode: nftables
bindAddress: "{{.BindAddress}}"
healthzBindAddress: "{{if eq .BindAddress "::"}}[::]{{else}}{{.BindAddress}}{{end}}:10256"
metricsBindAddress: ""
clusterCIDR: "{{.ClusterCIDR}}"
clientConnection: {kubeconfig: "{{.PKI "kube-proxy.kubeconfig"}}"}
hostnameOverride: "{{.Node.Name}}"
conntrack: {maxPerCore: 0, min: 0}
nftables: {minSyncPeriod: 0s, syncPeriod: 30s}
`)

var cniTemplate = mustParseTemplate("cni", `{
  "cniVersion": "1.0.0",
  "name": "quorate-{{.ID}}-{{.Node.Name}}",
  "plugins": [
    {
      "type": "bridge", "bridge": "cni0", "isGateway": true, "hairpinMode": true, "ipMasq": false,
      "ipam": {
        "type": "host-local", "dataDir": "{{.RunPath "ipam"}}",
        "ranges": [{{range $i, $p := .PodRanges}}{{if $i}}, {{end}}[{"subnet": "{{$p.Subnet}}"}]{{end}}],
        "routes": [{{range $i, $p := .PodRanges}}{{if $i}}, {{end}}{"dst": "{{if $p.V6}}::/0{{else}}0.0.0.0/0{{end}}"}{{end}}]
      }
    },
    {"type": "portmap", "capabilities": {"portMappings": true}, "backend": "nftables", "snat": true}
  ]
}
`)
