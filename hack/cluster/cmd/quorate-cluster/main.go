// Command quorate-cluster runs a real Kubernetes on this host, for Quorate's tests and demo.
package main

import (
	"os"

	"github.com/quorate/quorate/hack/cluster/internal/cli"
)

func main() { os.Exit(cli.Main()) }
