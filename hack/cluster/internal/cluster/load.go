package cluster

import (
	"context"
	"fmt"
	"io"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/quorate/quorate/hack/cluster/internal/image"
	"github.com/quorate/quorate/hack/cluster/internal/node"
	"github.com/quorate/quorate/hack/cluster/internal/state"
)

// Load imports image tarballs into every running node that does not have them. The control plane's node gets few: only
// what is meant for it runs there.
func Load(ctx context.Context, l state.Layout, paths []string, controlPlane bool, out io.Writer) error {
	c, err := loadWithKubelets(l)
	if err != nil {
		return err
	}
	var archives []image.Archive
	for _, path := range paths {
		a, err := image.Open(path)
		if err != nil {
			return err
		}
		archives = append(archives, a)
	}
	nodes := running(c)
	if !controlPlane {
		nodes = slices.DeleteFunc(nodes, state.Node.IsControlPlane)
	}
	say := newTeller(out)
	var mu sync.Mutex
	group, ctx := errgroup.WithContext(ctx)
	for _, n := range nodes {
		group.Go(func() error {
			return node.Load(ctx, l.Of(n), archives, func(name string) {
				mu.Lock()
				defer mu.Unlock()
				say.step("%s has %s", n.Name, name)
			})
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	fmt.Fprintf(out, "%d images on %d nodes\n", len(archives), len(nodes))
	return nil
}
