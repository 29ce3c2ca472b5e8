// Package addon renders the add-ons that every new cluster gets: DNS and the default StorageClass.
package addon
