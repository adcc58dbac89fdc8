// Package addprotocol tests the instructions in docs/CONTRIBUTING.md, "Add a gossip schedule". The test follows them in
// a copy of the repository.
package addprotocol
