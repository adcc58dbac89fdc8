// Package recording is the flight recorder of a process. It records every event that goes into a
// [machine.Machine], with its time, and a running hash of the effects that come out. The events can
// be played again to the same machine, and the hash shows whether its effects are the same. The
// verdicts are stored too, because a machine with other rules cannot compute them again.
//
// [Wrap] returns a machine that records another one: it passes events on, and writes each record to
// an [io.Writer]. A [File] is such a writer for a process, which must not wait for its disk. A
// simulation can use a bytes.Buffer. [Reader] returns the events, and [Play] feeds them to a
// machine.
//
// # Format, version 5
//
// A file has the 8 bytes "gossiprc", one byte for the version, and frames. Each write adds whole
// frames, so the file of a killed process can be read up to its last whole frame. A frame is
//
//	length    of the payload, a varint
//	check     one byte: checksum of the length
//	payload
//	checksum  4 bytes: CRC-32C of the payload, continued from the previous frame
//
// The checksum reveals a frame that is damaged, missing or out of place. The first frame's payload
// is a [Header] in JSON. Each other payload is a record:
//
//	kind      one byte, see below; +128 if the time zone has changed
//	zone      only then: seconds east of Greenwich, and the zone's name
//	time      of the event: monotonic nanoseconds since the previous record
//	shift     how much further the wall clock has moved since then, in nanoseconds
//	fields    of the event
//	effects   4 bytes: CRC-32C of all effects so far, including this step's
//	verdicts  only if the step has any: a list of [machine.Verdict]
//
// The first record's shift counts from the header's Started. The kinds are 1 Start, 2 Tick, 3 Line,
// 4 Called, 5 Ended and 6 Written. Kind 0 is the last record, and is missing if the process was
// killed. Its only field is a text with the reason why the recording ended early, or "" if it did
// not.
//
// Integers are varints as in encoding/binary, signed if they can be negative. 4-byte numbers are
// little-endian. A text is its length and its bytes. A list is its length plus one, or 0 for nil,
// and its elements.
//
// A name is an address or a status, and starts with a number. After 0 or 1 its text follows. 1 also
// gives the name the next free number, from 2 on. Any other number stands for the name that has it.
// Names get numbers while fewer than 65,536 have one, and only if they have at most 512 bytes.
//
// The version of an endpoint is stored as the difference from the last version under the same name.
// The first number is twice the growth of its heartbeat. It is 1 more if the growth of its
// generation and of its app version follow. A request or message is one byte for its type, and its
// fields in the order of their declaration.
//
// The rows of a matrix are the text of [gossip.Matrix.AppendRows]. Only nodes that decide by
// themselves have them.
//
// Version 4 has no verdicts, and no heartbeats of unregistered nodes.
// Version 3 has no identities in answers.
// Version 2 has no causes of failed calls, no knocks, no summaries and no messages of other detectors.
// Version 1 has no request Settings, no matrix, and no Rival in answers. Its files can still be read
// and played.
package recording
