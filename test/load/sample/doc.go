// Package sample holds the keys of a small web shop, which the demo leaves for the explorer.
package sample
