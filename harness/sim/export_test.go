package sim

// SetHandshakes sets whether a new connection takes one more round trip, as with a key or certificates.
func (w *World) SetHandshakes(on bool) { w.handshakes = on }
