package gossip

import "time"

// Matrix is gossip between nodes that decide by themselves who has failed. Besides the digest, it
// has the sender's copy of the suspect matrix.
type Matrix struct {
	Digest Digest
	// Columns are the nodes that the rows are about, sorted. Bit i of a row is about Columns[i].
	Columns []Address
	Rows    []Row // one for each entry of the digest, in the same order
}

// Kind returns the kind of ordinary gossip, because a Matrix takes its place.
func (Matrix) Kind() string { return Gossip{}.Kind() }

// Row says what the sender knows about an endpoint of the digest, and which nodes this endpoint
// suspects.
type Row struct {
	Age    time.Duration // since the endpoint sent the heartbeat in the digest
	Behind int32         // how many heartbeats before that one the endpoint had these opinions
	Left   bool          // the endpoint has left the cluster

	Said      Bits // the nodes that the endpoint has an opinion about; nil: the sender has no row
	Suspected Bits // those of them that it suspects
}

// AppVersionDeciding is the app version of a node that decides by itself. Its peers see by it that
// the node understands a [Matrix]. The original stores this number and ignores it.
const AppVersionDeciding int32 = 2
