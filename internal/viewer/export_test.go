//go:build !js

package viewer

// State calls look with the state after all processed events. look must not keep a reference to it.
func (h *Hub) State(look func(*State)) {
	h.mu.Lock()
	defer h.mu.Unlock()
	look(h.state)
}
