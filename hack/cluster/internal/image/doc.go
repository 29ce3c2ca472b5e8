// Package image builds container images from static binaries and loads them into nodes, without a registry.
package image
