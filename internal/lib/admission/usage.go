package admission

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// Usage is what objects take of a quota, under each name that a quota has for it.
type Usage corev1.ResourceList

// Add counts an amount so many times.
func (u Usage) Add(times int, each resource.Quantity, names ...corev1.ResourceName) {
	for _, name := range names {
		sum := each.DeepCopy()
		sum.Mul(int64(times))
		sum.Add(u[name])
		u[name] = sum
	}
}

// AddObjects counts so many objects.
func (u Usage) AddObjects(count int, names ...corev1.ResourceName) {
	u.Add(count, resource.MustParse("1"), names...)
}

// AddClaims counts so many PVCs. A nil class is not known.
func (u Usage) AddClaims(count int, size resource.Quantity, class *string) {
	u.AddObjects(count, "persistentvolumeclaims", "count/persistentvolumeclaims")
	u.Add(count, size, "requests.storage")
	if class != nil {
		ofClass := corev1.ResourceName(*class + ".storageclass.storage.k8s.io/")
		u.AddObjects(count, ofClass+"persistentvolumeclaims")
		u.Add(count, size, ofClass+"requests.storage")
	}
}

// addEach subtracts only from what is counted already: a quota refuses no object for a resource that the object does not use.
func (u Usage) addEach(count int, each corev1.ResourceList) {
	for name, amount := range each {
		if _, used := u[name]; used || count > 0 && !amount.IsZero() {
			u.Add(count, amount, name)
		}
	}
}
