package program

import (
	"testing"

	"gossiprpc/internal/flagtable"
)

func TestFlagTable(t *testing.T) {
	flagtable.Check(t, &flags{}, "provider", protocols)
}
