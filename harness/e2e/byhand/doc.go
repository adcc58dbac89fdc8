// Package byhand tests the instructions in docs/BY-HAND.md. The tests type the documented commands
// into real terminals.
package byhand
