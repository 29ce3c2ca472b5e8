package v1alpha1_test

import (
	"encoding/json"
	"fmt"

	"k8s.io/apimachinery/pkg/api/resource"

	apply "github.com/quorate/quorate/api/applyconfiguration/api/v1alpha1"
)

// An apply configuration contains only the fields that were set.
func Example_serverSideApply() {
	cluster := apply.EtcdCluster("demo", "default").
		WithSpec(apply.EtcdClusterSpec().
			WithReplicas(3).
			WithVersion("3.7.3").
			WithStorage(apply.Storage().WithSize(resource.MustParse("8Gi"))))

	manifest, err := json.MarshalIndent(cluster, "", "  ")
	if err != nil {
		panic(err)
	}
	fmt.Println(string(manifest))
	// Output:
	// {
	//   "kind": "EtcdCluster",
	//   "apiVersion": "etcd.quorate.dev/v1alpha1",
	//   "metadata": {
	//     "name": "demo",
	//     "namespace": "default"
	//   },
	//   "spec": {
	//     "replicas": 3,
	//     "version": "3.7.3",
	//     "storage": {
	//       "size": "8Gi"
	//     }
	//   }
	// }
}
