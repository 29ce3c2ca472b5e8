// Command consumer represents an external project that imports only Quorate's API module.
package main

import (
	"fmt"

	"github.com/quorate/quorate/api/v1alpha1"
)

func main() {
	cluster := v1alpha1.EtcdCluster{Name: "demo", Spec: v1alpha1.EtcdClusterSpec{Version: "3.7.3"}}
	fmt.Println(cluster.Name, cluster.Spec.Version, v1alpha1.GroupVersion)
}
