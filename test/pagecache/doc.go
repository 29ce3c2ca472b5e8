// Package pagecache lets a test read etcd's database while it is outside the page cache of Linux.
package pagecache
