package source

import (
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdsettings"
	"github.com/quorate/quorate/internal/lib/units"
)

// maxQuotaBytes is the maximum of spec.etcd.quotaBackend.
const maxQuotaBytes = 128 << 30

// FindMismatch returns why a cluster with this spec cannot serve the data of the source, or "".
func (e *Etcd) FindMismatch(spec v1alpha1.EtcdClusterSpec) string {
	quota := etcdsettings.DefaultQuotaBytes(spec.Storage.Size.Value())
	if spec.Etcd.QuotaBackend != nil {
		quota = spec.Etcd.QuotaBackend.Value()
	}

	switch version, _ := etcd.ParseVersion(e.Version); {
	case !slices.Contains(version.ReaderLines(), etcd.LineOf(spec.Version)):
		return fmt.Sprintf("%s runs etcd %s, whose data etcd %s cannot read. %s", e.Name, e.Version, spec.Version, version.RestoreAdvice())
	case e.SizeBytes > quota/10*9: // The database grows until the fence.
		needed := roundUpToGiB(min(2*e.SizeBytes, maxQuotaBytes))
		return fmt.Sprintf("the database of %s has %s, and the new cluster would refuse writes above %s. "+
			"Set spec.etcd.quotaBackend to %s, and spec.storage.size to at least %s.", e.Name, units.FormatBytes(e.SizeBytes), units.FormatBytes(quota),
			&needed, new(roundUpToGiB(etcdsettings.VolumeBytesForQuota(needed.Value()))))
	}
	return ""
}

// roundUpToGiB rounds a number of bytes up to a multiple of 1 GiB, and to at least 1 GiB.
func roundUpToGiB(n int64) resource.Quantity {
	const gibibyte = 1 << 30
	return *resource.NewQuantity(max(1, (n+gibibyte-1)/gibibyte)*gibibyte, resource.BinarySI)
}
