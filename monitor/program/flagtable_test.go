package program

import (
	"testing"

	"gossiprpc/internal/flagdoctest"
)

func TestFlagTable(t *testing.T) {
	flagdoctest.Check(t, &flags{}, "monitor", protocols, webHost, intervals)
}
