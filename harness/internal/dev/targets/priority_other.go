//go:build !linux

package main

// yieldToOthers does nothing: only Linux has a priority for each thread.
func yieldToOthers() error { return nil }
