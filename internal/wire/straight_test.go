package wire

import (
	"bytes"
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
	_ "time/tzdata" // time zones for TestTimesThatAZoneLeavesOut

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/xmlrpc"

	"github.com/google/go-cmp/cmp"
	kolo "github.com/kolo/xmlrpc"
	"pgregory.net/rapid"

	"gossiprpc/internal/testfile"
	"gossiprpc/internal/xmlrpc/xmlrpctest"
)

// Documents are read in two ways: directly from their bytes, or after parsing into Values. The
// tests here check that both ways agree on every document that the direct way accepts.

// calls has the function that reads the arguments of each method.
var calls = func() map[string]func(reader) any {
	all := map[string]func(reader) any{
		setMapping:       anything(func(r reader) machine.Register { return machine.Register{Node: r.sender()} }),
		setheartbeatTime: anything(func(r reader) machine.Heartbeat { return machine.Heartbeat{Node: r.sender()} }),

		receiveProbe:                anything(readProbe),
		reportAll + terse.suffix:    anything(readWhole),
		reportMarked + terse.suffix: anything(readMarked),
	}
	for _, f := range []entryEncoding{plain, terse} {
		all[acceptSyn+f.suffix] = anything(f.syn)
		all[acceptAck+f.suffix] = anything(f.ack)
		all[acceptAck2+f.suffix] = anything(f.ack2)
		all[receiveGossip+f.suffix] = anything(f.gossip)
		all[sendEpStateMap+f.suffix] = anything(f.readStates)
		all[updateSuspectMatrix+f.suffix] = anything(f.readSuspects)
	}
	return all
}()

func anything[T any](read func(reader) T) func(reader) any {
	return func(r reader) any { return read(r) }
}

// decode reads parsed arguments.
func decode[T any](read func(reader) T, args ...xmlrpc.Value) (T, error) {
	r := xmlrpc.ReadValues(args...)
	t := read(reader{&r})
	return t, r.End()
}

// answer returns a function that reads a parsed answer.
func answer[T any](what string, read func(reader) T) func(xmlrpc.Value) (T, error) {
	return func(v xmlrpc.Value) (T, error) {
		return decode(func(r reader) T { return r.argument(what, read) }, v)
	}
}

// general reads a call that it first parses into Values.
func general(document []byte, l xmlrpc.Limits) (any, error) {
	method, args, err := xmlrpc.ParseCall(document, l)
	if err != nil {
		return nil, err
	}
	if calls[method] == nil {
		return nil, xmlrpc.NotSupported(method)
	}
	return decode(calls[method], args...)
}

// compare reads a document both ways. It reports whether the direct way accepted it.
func compare(t interface{ Fatalf(string, ...any) }, document []byte, l xmlrpc.Limits) bool {
	method, r := xmlrpc.ReadCall(document, l)
	read := calls[string(method)]
	if read == nil {
		return false
	}
	straight := read(reader{&r})
	if r.End() != nil {
		return false
	}
	want, err := general(document, l)
	if err != nil {
		t.Fatalf("%s: read straight as %.500s, and refused: %v\n%.5000s", method, fmt.Sprint(straight), err, document)
	}
	if diff := cmp.Diff(want, straight, cmp.AllowUnexported(reportWithListHash{})); diff != "" {
		t.Fatalf("%s: read straight is another: %.2000s\n%.5000s", method, diff, document)
	}
	return true
}

// lax are limits that ordinary documents do not exceed.
var lax = xmlrpc.DefaultLimits()

// TestCapturesAreReadStraight checks that calls of the original are read directly.
func TestCapturesAreReadStraight(t *testing.T) {
	files, err := filepath.Glob("testdata/*.call.xml")
	if err != nil || len(files) == 0 {
		t.Fatal("no captures: ", err)
	}
	questions := 0
	for _, file := range files {
		document := testfile.Read(t, file)
		if bytes.Contains(document, []byte("<params>\n</params>")) {
			questions++ // calls without arguments are not read directly
			continue
		}
		if !compare(t, document, lax) {
			t.Errorf("%s is not read straight", file)
		}
	}
	if questions == len(files) {
		t.Error("no capture has arguments")
	}
}

func requests() *rapid.Generator[machine.Request] {
	return rapid.Custom(func(t *rapid.T) machine.Request {
		a := addresses().Draw(t, "address")
		switch rapid.IntRange(0, 3).Draw(t, "request") {
		case 0:
			return machine.Heartbeat{Node: a}
		case 1:
			return machine.States{Node: a, Map: stateMaps().Draw(t, "states"), Messages: rapid.Int32().Draw(t, "messages")}
		case 2:
			return machine.Suspects{Node: a, Vector: vectors().Draw(t, "vector"), Generation: rapid.Int32().Draw(t, "generation")}
		default:
			return machine.Message{From: a, Message: messages().Draw(t, "message")}
		}
	})
}

// written returns the document of the call for a request. Only the call for Register is built from
// Values.
func written(f entryEncoding, r any) []byte {
	if r, ok := r.(machine.Register); ok {
		return xmlrpc.AppendCall(nil, setMapping, encodeAddress(r.Node))
	}
	return f.appendCall(nil, r.(machine.Request))
}

// parsed returns the arguments of the call for a request.
func parsed(f entryEncoding, r machine.Request) []xmlrpc.Value {
	_, args, err := xmlrpc.ParseCall(f.appendCall(nil, r), lax)
	if err != nil {
		panic(err)
	}
	return args
}

func encodeAddress(a gossip.Address) xmlrpc.Value { return xmlrpc.StringValue(string(a)) }

// TestWrittenStraight checks calls that are written directly. They have the same bytes as calls
// built from Values, they are read directly, and kolo reads the original values.
func TestWrittenStraight(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		r, f := requests().Draw(t, "request"), rapid.SampledFrom([]entryEncoding{plain, terse}).Draw(t, "form")
		document := f.appendCall(nil, r)
		method, args, err := xmlrpc.ParseCall(document, lax)
		if diff := cmp.Diff(string(xmlrpc.AppendCall(nil, method, args...)), string(document)); err != nil || diff != "" {
			t.Fatal(err, diff)
		}
		if got, err := general(document, lax); err != nil || same(any(r), got) != "" {
			t.Fatalf("%v%s", err, same(any(r), got))
		}
		if !compare(t, document, lax) && !strings.Contains(string(document), "&lt;") {
			t.Fatalf("not read straight:\n%s", document)
		}
		if m, ok := r.(machine.Message); ok && f.suffix == "" {
			if g, ok := m.Message.(gossip.Gossip); ok {
				koloReads(t, document, g.Digest)
			}
		}
	})
}

func koloReads(t *rapid.T, document []byte, want gossip.Digest) {
	var entries map[string][]int32
	if err := kolo.Response(document).Unmarshal(&entries); err != nil {
		t.Fatal(err)
	}
	var got []gossip.DigestEntry
	for a, e := range entries {
		got = append(got, gossip.DigestEntry{Address: gossip.Address(a), AppVersion: e[0], Generation: e[1], Heartbeat: e[2]})
	}
	if diff := same(want, gossip.NewDigest(got)); diff != "" {
		t.Fatalf("kolo reads another: %s", diff)
	}
}

// samples returns small calls of all shapes. Some have cases that readers could treat differently:
// duplicate and unordered names, and numbers and times at their limits.
func samples() (calls [][]byte) {
	states := gossip.StateMap{
		{Address: "a:1", Status: "Normal", Updated: time.Date(2024, 2, 29, 23, 59, 59, 999_999_000, time.Local)},
		{Address: "b:65535", AppVersion: 1, Generation: -1 << 31, Heartbeat: 1<<31 - 1, Status: "a>b", Updated: time.Unix(0, 0)},
	}
	digest := gossip.Digest{{Address: "a:1", AppVersion: 1, Generation: 10, Heartbeat: -5}, {Address: "b_b.c-d:50", Generation: 7}}
	twice := append(gossip.Digest{{Address: "b_b.c-d:50", Generation: 9}}, digest...)
	vector := gossip.FaultVector{{Address: "b:1", Suspected: true}, {Address: "a:1"}, {Address: "b:1"}}
	for _, r := range []machine.Request{
		machine.Heartbeat{Node: "node1:5000"},
		machine.States{Node: "a:1", Map: append(states, states[0]), Messages: 7},
		machine.Suspects{Node: "a:1", Vector: vector, Generation: 3},
		machine.Message{From: "a:1", Message: gossip.Syn{ClusterID: 1, Digest: twice}},
		machine.Message{From: "a:1", Message: gossip.Ack{Wanted: []gossip.Address{"x:1", "a:2", "x:1"}, States: states[:1]}},
		machine.Message{From: "a:1", Message: gossip.Ack2{}},
		machine.Message{From: "a:1", Message: gossip.Gossip{Digest: digest}},
	} {
		calls = append(calls, plain.appendCall(nil, r), terse.appendCall(nil, r))
	}
	return calls
}

// pieces are the texts that spoil inserts.
var pieces = []string{
	"", " ", "\n", "\r", "\t", "0", "1", "9", "-", "+", "00", "2147483648", "-2147483648", "99999999999", ".", ":", "&amp;",
	"&", "<", ">", "]]>", "]", "ü", "\x00", "\xff", "<nil/>", "</value>", "<value>", "<int>", "i4", "i8", "string", "double",
	"a:1", "heartBeat", "Normal", xmlrpc.ArrayEnd, xmlrpc.StructEnd, xmlrpc.MemberEnd, xmlrpc.IntStart + "1" + xmlrpc.IntEnd,
	"13", "24", "60", "30", "00:00:00.000000", "<!-- -->", "<?xml version='1.0'?>", " encoding='iso-8859-1'",
}

// spoil changes a document in one or a few places.
func spoil(r *rand.Rand, document []byte) []byte {
	document = bytes.Clone(document)
	for range 1 + r.IntN(6)/5 {
		at := r.IntN(len(document) + 1)
		end := min(at+[]int{0, 1, 2, 10, 40}[r.IntN(5)], len(document))
		put := []byte(pieces[r.IntN(len(pieces))])
		if r.IntN(4) == 0 { // a part of the document itself
			from := r.IntN(len(document) + 1)
			put = document[from:min(from+r.IntN(200), len(document))]
		}
		if lines := bytes.SplitAfter(document, []byte("\n")); r.IntN(3) == 0 { // whole lines
			i, j := r.IntN(len(lines)), r.IntN(len(lines))
			lines[i], lines[j] = lines[j], lines[i]
			document = bytes.Join(lines, nil)
			continue
		}
		document = slices.Concat(document[:at], put, document[end:])
	}
	return document
}

// drawn returns random limits, which few documents exceed.
func drawn(r *rand.Rand) xmlrpc.Limits {
	if r.IntN(3) > 0 {
		return lax
	}
	return xmlrpc.Limits{MaxDepth: 1 + r.IntN(4), MaxElements: 1 + r.IntN(40)}
}

// TestSpoiltDocuments is a quick version of the fuzz targets.
func TestSpoiltDocuments(t *testing.T) {
	documents := samples()
	const seed = 1
	r := rand.New(rand.NewPCG(seed, 0))
	taken, all := 0, 0
	for range 200 {
		for _, document := range documents {
			all++
			if compare(t, spoil(r, document), drawn(r)) {
				taken++
			}
		}
	}
	if taken < all/50 {
		t.Errorf("of %d documents %d were read straight: nothing was compared", all, taken)
	}
}

// odd has numbers and texts that readers could treat differently.
var odd = []string{
	"", "-", "+1", "1", "9", "-0", "007", "1 ", "2147483647", "2147483648", "-2147483648", "-2147483649", "99999999999", "1.0",
	"a:1", "zz:1", "a:0", "a:01", "a:65536", "a", ":1", "ä:1", strings.Repeat("n", 253) + ":1", strings.Repeat("n", 254) + ":1",
	"Normal", "a\nb", "a\tb", "a]b", "a&lt;b", strings.Repeat("s", 64), strings.Repeat("s", 65), "heartBeat", "generation",
	"2024-02-30 10:00:00.000000", "2024-13-01 10:00:00.000000", "2024-00-01 10:00:00.000000", "2024-01-00 10:00:00.000000",
	"2024-01-01 24:00:00.000000", "2024-01-01 10:60:00.000000", "2024-01-01 10:00:60.000000", "2024-01-01 10:00:00,000000",
	"2024-01-01 10:00:00.00000x", "2024-01-01 10:00:00", "2024-01-01 10:00:00.1", "0000-01-01 00:00:00.000001",
}

// TestOddParts inserts each odd text at each possible place.
func TestOddParts(t *testing.T) {
	parts := []*regexp.Regexp{
		regexp.MustCompile(`<(int|string|name)>[^<]*`),
		regexp.MustCompile(`(<string>|[ \n])[^< \n]*`), // the fields of lines in terse form
	}
	for _, document := range samples() {
		for _, part := range parts {
			for _, at := range part.FindAllIndex(document, -1) {
				start := at[0] + bytes.IndexAny(document[at[0]:at[1]], "> \n") + 1
				for _, text := range odd {
					compare(t, slices.Concat(document[:start], []byte(text), document[at[1]:]), lax)
				}
			}
		}
	}
}

func FuzzCalls(f *testing.F) {
	for _, document := range samples() {
		f.Add(document, uint8(16), uint16(1000))
		f.Add(document, uint8(2), uint16(8))
	}
	f.Fuzz(func(t *testing.T, document []byte, depth uint8, elements uint16) {
		compare(t, document, xmlrpc.Limits{MaxDepth: int(depth), MaxElements: int(elements)})
	})
}

// TestServersAnswerAlike checks that servers whose methods read directly or only parsed Values give
// the same answers to good and to spoilt calls.
func TestServersAnswerAlike(t *testing.T) {
	documents := samples()
	limited := xmlrpc.DefaultServerOptions()
	limited.Logger = slog.New(slog.DiscardHandler)
	limited.MaxElements = 40
	type side struct {
		told   *recorder
		server *xmlrpc.Server
	}
	var sides [2]side
	for i := range sides {
		told := &recorder{}
		methods := MonitorMethods(told)
		maps.Copy(methods, NodeMethods(told))
		for name, m := range methods {
			if i == 1 {
				methods[name] = xmlrpc.Func(m.Call)
			}
		}
		server := xmlrpctest.NewServer(t, methods, limited)
		sides[i] = side{told, server}
	}
	const seed = 2
	r := rand.New(rand.NewPCG(seed, 0))
	for i := range 500 {
		document := documents[i%len(documents)]
		if i >= len(documents) {
			document = spoil(r, document)
		}
		var said [2]string
		for i, s := range sides {
			request := httptest.NewRequest(http.MethodPost, "/RPC2", bytes.NewReader(document))
			request.Header.Set("Content-Type", "text/xml")
			w := httptest.NewRecorder()
			s.server.ServeHTTP(w, request)
			said[i] = fmt.Sprint(w.Code, w.Header(), w.Body)
		}
		if diff := cmp.Diff(said[1], said[0]); diff != "" {
			t.Fatalf("%s\n%s", diff, document)
		}
	}
	if diff := cmp.Diff(sides[1].told.told, sides[0].told.told); diff != "" || len(sides[0].told.told) < 10 {
		t.Errorf("told %d times: %s", len(sides[0].told.told), diff)
	}
}

// TestFormsMeanTheSame checks that equivalent XML forms of a call are read alike.
func TestFormsMeanTheSame(t *testing.T) {
	forms := map[string]*strings.Replacer{
		"i4, and no type for strings": strings.NewReplacer("<int>", "<i4>", "</int>", "</i4>", "<string>", "", "</string>", ""),
		"no lines":                    strings.NewReplacer(">\n<", "><"),
		"white space and comments":    strings.NewReplacer(">\n<", "> <!-- a -->\t<", "<int>", "<int> ", "<string>", "<string><!-- b -->"),
		"prefixes":                    strings.NewReplacer("<struct>", "<x:struct>", "</struct>", "</x:struct>", "<value>", "<x:value>", "</value>", "</x:value>"),
		"references":                  strings.NewReplacer("a:1", "&#97;:1", "Normal", "<![CDATA[Normal]]>", "heartBeat", "heart&#x42;eat"),
	}
	for _, document := range samples() {
		want, err := general(document, lax)
		if err != nil {
			t.Fatal(err)
		}
		for name, form := range forms {
			other := form.Replace(string(document))
			if got, err := general([]byte(other), lax); err != nil || same(want, got) != "" {
				t.Errorf("%s: %v%s\n%s", name, err, same(want, got), other)
			}
		}
	}
}

// TestTimesThatAZoneLeavesOut reads local times that a clock change skips or repeats.
func TestTimesThatAZoneLeavesOut(t *testing.T) {
	defer func(l *time.Location) { time.Local = l }(time.Local)
	for zone, text := range map[string]string{
		"America/Sao_Paulo": "2018-11-04 00:30:00.000000",
		"Pacific/Apia":      "2011-12-30 12:00:00.000000",
		"Europe/Berlin":     "2024-03-31 02:30:00.000000",
		"America/New_York":  "2024-11-03 01:30:00.000001",
		"UTC":               "0000-01-01 00:00:00.000000",
	} {
		l, err := time.LoadLocation(zone)
		if err != nil {
			t.Fatal(err)
		}
		time.Local = l
		want, err := time.ParseInLocation(time.DateTime, text, l)
		if err != nil {
			t.Fatal(err)
		}
		if got, ok := parseTime([]byte(text)); !ok || got != want {
			t.Errorf("%s in %s: read as %v, %t, want %v", text, zone, got, ok, want)
		}
	}
}

// TestAsManyEntriesAsAreAllowed checks the maximum number of entries, and one more.
func TestAsManyEntriesAsAreAllowed(t *testing.T) {
	var v gossip.FaultVector
	for i := range maxEntries + 1 {
		v = append(v, gossip.Suspicion{Address: gossip.Address(fmt.Sprintf("n%d:1", i))})
	}
	for n, want := range map[int]bool{maxEntries: true, maxEntries + 1: false} {
		for _, f := range []entryEncoding{plain, terse} {
			document := f.appendCall(nil, machine.Suspects{Node: "a:1", Vector: v[:n], Generation: 1})
			if taken := compare(t, document, lax); taken != want {
				t.Errorf("%d entries are read straight: %t", n, taken)
			}
			if _, err := general(document, lax); (err == nil) != want {
				t.Errorf("%d entries: %v", n, err)
			}
		}
	}
}

// TestEntryAllocations checks that known names need no allocation. The number of allocations for a
// digest then does not depend on the number of its entries.
func TestEntryAllocations(t *testing.T) {
	perCall := func(f entryEncoding, entries int) float64 {
		var d gossip.Digest
		for i := range entries {
			d = append(d, gossip.DigestEntry{Address: gossip.Address(fmt.Sprintf("gossiprpc_node_%04d:5000", i)), Heartbeat: 7})
		}
		document := f.appendCall(nil, machine.Message{From: "node1:5000", Message: gossip.Gossip{Digest: d}})
		m := NodeMethods(&recorder{})[receiveGossip+f.suffix]
		return testing.AllocsPerRun(20, func() {
			_, c := xmlrpc.ReadCall(document, lax)
			if m(&c) == nil {
				t.Fatal("not read straight")
			}
		})
	}
	for _, f := range []entryEncoding{plain, terse} {
		if few, many := perCall(f, 1), perCall(f, 65); many > few+16 { // 4 for two names in one slot
			t.Errorf("%q: %.0f allocations for 1 entry, %.0f for 65", f.suffix, few, many)
		}
	}
}
