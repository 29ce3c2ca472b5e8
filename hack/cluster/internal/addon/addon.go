package addon

import (
	_ "embed"
	"strings"
	"text/template"

	"github.com/quorate/quorate/hack/cluster/internal/network"
	"github.com/quorate/quorate/hack/cluster/internal/provision"
	"github.com/quorate/quorate/hack/cluster/internal/state"
)

// DNSImage is the image of the cluster's DNS server. It is preloaded on every node.
const DNSImage = "quorate.local/coredns:1.15.0"

//go:embed manifests.yaml
var manifestsYAML string

var manifestsTemplate = template.Must(template.New("manifests").Option("missingkey=error").Parse(manifestsYAML))

// RenderManifests returns the add-ons of a new cluster as multi-document YAML.
func RenderManifests(c *state.Cluster) (string, error) {
	plan := c.Plan()
	var out strings.Builder
	err := manifestsTemplate.Execute(&out, map[string]any{
		"Domain": c.Domain, "Image": DNSImage, "Provisioner": provision.Name,
		"ClusterIPs": plan.DNSServiceIPs(), "Dual": c.Family == network.Dual,
	})
	return out.String(), err
}
