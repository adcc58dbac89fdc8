package wire

import (
	"bytes"
	"runtime"
	"slices"
	"testing"
	"time"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/xmlrpc"
)

// readCounting reads an answer, and counts the runs of read: one if the quick reader suffices.
func readCounting(t *testing.T, document []byte, read func(reader) any) (got any, runs int) {
	t.Helper()
	limits := xmlrpc.Limits{MaxDepth: xmlrpc.DefaultMaxDepth, MaxElements: xmlrpc.DefaultClientOptions().MaxElements}
	err := xmlrpc.ReadAnswer(document, limits, func(r *xmlrpc.Reader) {
		got = reader{r}.argument("answer", read)
		runs++
	})
	if err != nil {
		t.Fatalf("%v in %.500s", err, document)
	}
	return got, runs
}

func writtenAnswer[T any](write func([]byte, T) []byte, t T) []byte {
	return append(write([]byte(xmlrpc.AnswerStart), t), xmlrpc.AnswerEnd...)
}

// TestAnswersAreReadStraight checks that the servers' answers need no parsing, and that they mean the
// same in another form.
func TestAnswersAreReadStraight(t *testing.T) {
	list := []gossip.Address{"b:1", "a:1"}
	status := Status{
		Nodes:  []NodeStatus{{Address: "a:1", Failed: true, HeartbeatAge: time.Second, Trouble: "none"}},
		Matrix: []gossip.Bits{gossip.NewBits(1)}, Events: []string{"a:1 has failed"}, Unwritten: "all",
	}
	verdicts := Verdicts{Hears: 1, Of: 2, Members: []Verdict{{Node: "a:1", Status: "alive", Since: time.Unix(5, 0)}}}
	encoded := func(v xmlrpc.Value) []byte { return xmlrpc.AppendAnswer(nil, v) }
	for name, c := range map[string]struct {
		document []byte
		read     func(reader) any
	}{
		"members":  {writtenAnswer(appendAddresses, list), anything(reader.addresses)},
		"mapping":  {writtenAnswer(appendMapping, map[gossip.Address]int{"a:1": 1}), anything(reader.mapping)},
		"matrix":   {writtenAnswer(appendMatrix, [][]int{{0, 1}, {1, 0}}), anything(reader.matrix)},
		"nodes":    {writtenAnswer(appendNodes, nodes{dead: list}), func(r reader) any { return r.nodes().dead }},
		"status":   {encoded(encodeStatus(status)), anything(reader.status)},
		"verdicts": {encoded(encodeVerdicts(verdicts)), anything(reader.verdicts)},
		"metadata": {encoded(encodeMeta("\x00\xff")), anything(reader.meta)},
		"no rival": {encoded(xmlrpc.NilValue()), anything(reader.rival)},
	} {
		straight, once := readCounting(t, c.document, c.read)
		parsed, twice := readCounting(t, bytes.ReplaceAll(c.document, []byte(">\n<"), []byte("><")), c.read)
		if diff := same(parsed, straight); once != 1 || twice != 2 || diff != "" {
			t.Errorf("%s: %d and %d runs, want 1 and 2%s", name, once, twice, diff)
		}
	}
}

// TestStatusOfOtherVersions reads a status whose members are missing, unknown or in another order.
func TestStatusOfOtherVersions(t *testing.T) {
	want := Status{Nodes: []NodeStatus{{Address: "a:1", Missing: true}}, Running: "case 1", Bound: time.Second}
	for name, change := range map[string]func(*xmlrpc.Value){
		"missing":  func(v *xmlrpc.Value) { without(v, "deaf") },
		"unknown":  func(v *xmlrpc.Value) { v.Members = slices.Insert(v.Members, 2, xmlrpc.Member{Name: "new"}) },
		"reversed": func(v *xmlrpc.Value) { slices.Reverse(v.Members) },
	} {
		v := encodeStatus(want)
		change(&v)
		got, _ := readCounting(t, xmlrpc.AppendAnswer(nil, v), anything(reader.status))
		if diff := same(want, got.(Status)); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}

// TestMatrixTakesLittleMemory reads the largest matrix, and one whose rows differ in length.
func TestMatrixTakesLittleMemory(t *testing.T) {
	for _, matrix := range [][][]int{
		slices.Repeat([][]int{make([]int, MaxMatrix)}, MaxMatrix),
		append([][]int{make([]int, 10_000)}, make([][]int, 10_000)...),
	} {
		document := writtenAnswer(appendMatrix, matrix)
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		got, _ := readCounting(t, document, anything(reader.matrix))
		runtime.ReadMemStats(&after)
		rows, used := len(got.([][]int)), after.TotalAlloc-before.TotalAlloc
		if rows != len(matrix) || used > 3*uint64(len(document)) {
			t.Errorf("%d rows take %d bytes for an answer of %d", rows, used, len(document))
		}
	}
}
