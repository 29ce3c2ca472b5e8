package admission

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// Usage is the quota usage of a set of objects, under every resource name that a quota can use for it.
type Usage corev1.ResourceList

// Add adds count times amount to each of the named resources.
func (u Usage) Add(count int, amount resource.Quantity, names ...corev1.ResourceName) {
	for _, name := range names {
		sum := amount.DeepCopy()
		sum.Mul(int64(count))
		sum.Add(u[name])
		u[name] = sum
	}
}

// AddObjects adds count to each of the named object counts.
func (u Usage) AddObjects(count int, names ...corev1.ResourceName) {
	u.Add(count, resource.MustParse("1"), names...)
}

// AddPVCs adds the usage of count PVCs of the given size. A nil class means that the StorageClass is unknown, so no
// per-class usage is added.
func (u Usage) AddPVCs(count int, size resource.Quantity, class *string) {
	u.AddObjects(count, "persistentvolumeclaims", "count/persistentvolumeclaims")
	u.Add(count, size, "requests.storage")
	if class != nil {
		classPrefix := corev1.ResourceName(*class + ".storageclass.storage.k8s.io/")
		u.AddObjects(count, classPrefix+"persistentvolumeclaims")
		u.Add(count, size, classPrefix+"requests.storage")
	}
}

// addResources adds count times each amount. A negative count subtracts only from resources that are already in u,
// because a quota never rejects an object for a resource that the object does not use.
func (u Usage) addResources(count int, amounts corev1.ResourceList) {
	for name, amount := range amounts {
		if _, used := u[name]; used || count > 0 && !amount.IsZero() {
			u.Add(count, amount, name)
		}
	}
}
