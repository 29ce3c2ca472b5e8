// Package config contains Quorate's kustomizations and the tests that render them. It has no other Go code.
package config
