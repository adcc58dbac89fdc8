// Package wire translates between the project's messages and XML-RPC. "The original" is the Python
// program that this project reimplements. Its method and member names are defined here (see "By XML-RPC"
// in docs/API.md).
//
// [Do] makes the call for a machine's request. NodeMethods, MonitorMethods and ProviderMethods
// return the methods of a server, which pass calls to a [Handler] as requests. [Monitor],
// [Provider] and [Node] are clients for queries.
//
// Each type has one function that reads it and one that writes it.
//
// The readers validate all input: addresses, 32-bit ints and required members. An error names the
// argument, its value and what is allowed; a server returns it as a fault. Unknown struct members
// are ignored, so that later versions can add some.
//
// The constants below mark the methods that extend the original's protocol. Seven of the original's methods also
// have a terse form for large clusters (terse_encoding.go, member_list_cache.go). An original process answers
// extensions and terse forms with a fault.
package wire

// Method names.
const (
	acceptSyn     = "acceptSyn"
	acceptAck     = "acceptAck"
	acceptAck2    = "acceptAck2"
	receiveGossip = "receiveGossip"
	receiveMatrix = "receiveMatrix" // extension between nodes that decide by themselves: see matrix.go
	summary       = "summary"       // extension between quiet nodes: see summary.go
	identify      = "identify"      // extension that no node serves: see identity.go
	getMetaValues = "getMetaValues" // extension between members of the library: see meta.go
	changeMeta    = "changeMeta"    // extension between members of the library: see meta.go
	receiveProbe  = "receiveProbe"  // extension between nodes that run SWIM: see probe.go
	receiveOpaque = "receiveOpaque" // extension between nodes that run a detector of package door: see plugin_message.go

	setMapping          = "setMapping" // monitor: register; provider: join
	getMapping          = "getMapping"
	setheartbeatTime    = "setheartbeatTime"
	sendEpStateMap      = "sendEpStateMap"
	receiveStateMap     = "receiveStateMap" // another name for sendEpStateMap
	updateSuspectMatrix = "updateSuspectMatrix"
	getSuspectMatrix    = "getSuspectMatrix"
	getFaultVector      = "getFaultVector"
	showAliveDeadNode   = "showAliveDeadNode"
	readFile            = "readFile"

	reportTraffic  = "reportTraffic"  // extension: (address, bytes sent as double) -> nil
	reportSettings = "reportSettings" // extension: (address, struct) -> nil or struct, see settings.go
	getProtocol    = "getProtocol"    // extension: () -> protocol number
	getStatus      = "getStatus"      // extension: () -> struct, see status.go
	reportAll      = "report"         // extension, terse form only: see report.go
	reportMarked   = "reportMarked"   // extension, terse form only: see report.go
	getVerdicts    = "getVerdicts"    // extension of nodes: () -> struct, see node.go
	getMeta        = "getMeta"        // extension of nodes: () -> base64, see meta.go
	getAwaits      = "getAwaits"      // extension of nodes: () -> why the node is not settled, or ""
)

// Member names.
const (
	clusterID   = "_clusterId"
	digestList  = "_gDigestList"
	heartBeat   = "heartBeat"
	beatValue   = "heartBeatValue"
	generation  = "generation"
	appState    = "appState"
	ipPort      = "IP_Port"
	appVersion  = "App_version"
	appStatus   = "App_status"
	lastUpdated = "last_updated_time"
	liveNodes   = "live"
	deadNodes   = "dead"
)
