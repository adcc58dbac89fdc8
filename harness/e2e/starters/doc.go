// Package starters runs the nodes in other languages, from the folder nodes, through the steps of gossiprpc check.
package starters
