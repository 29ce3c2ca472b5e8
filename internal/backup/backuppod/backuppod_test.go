package backuppod

import (
	"slices"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
)

func TestAddressingStyle(t *testing.T) {
	for _, style := range []v1alpha1.S3AddressingStyle{"", v1alpha1.AddressingPath, v1alpha1.AddressingVirtualHosted} {
		args := AccessArgs(v1alpha1.EtcdBackupStoreSpec{URL: "s3://bucket", AddressingStyle: style})
		if slices.Contains(args, "--path-style=true") != (style == v1alpha1.AddressingPath) ||
			slices.Contains(args, "--path-style=false") != (style == v1alpha1.AddressingVirtualHosted) {
			t.Errorf("%q: the arguments are %q", style, args)
		}
	}
}
