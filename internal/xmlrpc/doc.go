// Package xmlrpc implements XML-RPC over HTTP. It is compatible in both directions with Python's
// SimpleXMLRPCServer(allow_none=True) and ServerProxy. It knows nothing of gossip: methods have
// names, and arguments and answers are Values.
//
// A Server reads documents from strangers, and a Client reads answers from peers. Both limit bytes,
// depth and values. Documents are written with the same bytes as Python's: the canonical form.
//
// # Two ways to read
//
// A quick [Reader] takes calls and answers in the canonical form directly from their bytes. Any other
// document is parsed into Values with encoding/xml, and the same code then reads those. That takes
// about 60 times as long. It is also the way of faults, of texts with entities or letters beyond ASCII,
// and of documents with an error, because only this way can describe the error.
//
// # Delivery
//
// A call is sent once, with two exceptions. A server may close an idle connection at the moment when
// a call is written to it. If the connection was reused and no byte of an answer has arrived, the
// Transport sends the call again. If the server had received the call and died before it answered,
// the call is delivered twice. The methods of this project tolerate that: messages merge, reports
// replace earlier reports, and registering twice has the effect of registering once.
//
// A call that saves bytes, by [ClientOptions.Brief] or [ClientOptions.Packed], is repeated as a plain
// POST if it fails in a way that a proxy may have caused. A call that timed out is never repeated.
package xmlrpc
