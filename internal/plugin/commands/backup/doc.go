// Package backup implements the commands backup and restore.
package backup
