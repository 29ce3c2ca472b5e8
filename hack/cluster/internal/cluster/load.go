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

// LoadImages imports image tarballs into every running node that does not have them. It skips the control-plane node
// unless includeControlPlane is set, because ordinary pods do not run there.
func LoadImages(ctx context.Context, l state.Layout, paths []string, includeControlPlane bool, out io.Writer) error {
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
	nodes := runningNodes(c)
	if !includeControlPlane {
		nodes = slices.DeleteFunc(nodes, state.Node.IsControlPlane)
	}
	progress := newProgressLogger(out)
	var mu sync.Mutex
	group, ctx := errgroup.WithContext(ctx)
	for _, n := range nodes {
		group.Go(func() error {
			return node.LoadImages(ctx, l.ForNode(n), archives, func(name string) {
				mu.Lock()
				defer mu.Unlock()
				progress.logf("%s has %s", n.Name, name)
			})
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	fmt.Fprintf(out, "%d images on %d nodes\n", len(archives), len(nodes))
	return nil
}
