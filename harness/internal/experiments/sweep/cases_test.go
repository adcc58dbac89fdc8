package sweep

import (
	"io"
	"os"
	"slices"
	"strings"
	"testing"

	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/scenario"
	"gossiprpc/internal/testfile"
)

// victimsBySeed measures a script with two protocols. It returns for each row the victims that the monitor reported.
func victimsBySeed(t *testing.T, name string) (rows [][]string) {
	t.Helper()
	s, err := newNamedSweep(t.Context(), io.Discard, input("--nodes=4 --repeat=12"), name, []string{"protocol=rr,scrr"})
	if err == nil {
		err = s.Play(t.Context(), terminal.On(io.Discard), t.TempDir())
	}
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range s.Points {
		var row []string
		for _, o := range p.Outcomes {
			if !faultless(o) {
				t.Fatalf("%s: %s", s.describe(p, o.Seed), o.Reasons)
			}
			row = append(row, strings.Join(slices.Sorted(slices.Values(o.Cases[0].Victims)), " "))
			if named := p.victimNames(o.Seed); name == allCases && named != row[len(row)-1] {
				t.Errorf("the CSV file names %s, but %s have died", named, o.Cases[0].Victims)
			}
		}
		rows = append(rows, row)
	}
	return rows
}

func TestTheSeedChoosesTheVictimsOfACase(t *testing.T) {
	for rows := range slices.Chunk(victimsBySeed(t, allCases), 2) {
		nodes := slices.Compact(slices.Sorted(strings.FieldsSeq(strings.Join(rows[0], " "))))
		if !slices.Equal(rows[0], rows[1]) || len(nodes) != 4 {
			t.Errorf("victims %q, want each node among them, and the same for both protocols", rows)
		}
	}
}

func TestACopyOfACaseKillsTheLastNode(t *testing.T) {
	t.Chdir(t.TempDir())
	text, err := scenario.Scenarios.ReadFile(shippedFile("single"))
	if err != nil || os.Mkdir("scenarios", 0o700) != nil {
		t.Fatal("no script, or no folder for it:", err)
	}
	for _, file := range []string{"single.txt", shippedFile("single")} {
		testfile.Write(t, file, append(text, "# mine\n"...))
		if got := slices.Compact(slices.Concat(victimsBySeed(t, file)...)); !slices.Equal(got, []string{"node4"}) {
			t.Errorf("%s: victims %q, want only node4", file, got)
		}
	}
}
