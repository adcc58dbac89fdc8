//go:build mage

package main

import (
	"context"

	"gossiprpc/harness/mage"
)

func Run(ctx context.Context, cleanup string) error { return mage.Upkeep(ctx, cleanup) }
