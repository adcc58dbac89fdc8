package syntax

import (
	"slices"
	"strings"
	"testing"
)

func TestCluster(t *testing.T) {
	for _, c := range []struct {
		script, backends, want string
		sure                   bool
	}{
		{"# cluster 9 rr\nCluster $N brr# why", "", "8 brr", true},
		{"env N=4 M=$N\ncluster $N $M", "", "4 8", true},
		{"[sim] env N=4\ncluster $N rr", "sim", "4 rr", true},
		{"[sim] env N=4\ncluster $N rr", "docker local", "8 rr", true},
		{"[docker] env M=4\nenv N=$M\ncluster $N rr", "docker local", "4 rr", false},
		{"[net] env N=4\nenv N=5\ncluster $N rr", "", "5 rr", true},
		{"[cut] cluster 4 rr\n[!cut] cluster 5 rr", "sim", "4 rr", true},
		{"[cut] cluster 4 rr\n[!cut] cluster 5 rr", "local", "4 rr", false},
		{"[cut] cluster 4 rr", "local", "4 rr", true},
		{"[!monitor] cluster 4 rr", "sim", "4 rr", false},
		{"[linux] [windows] cluster 4 rr", "", "", false},
		{"stop\n-- file --\ncluster 4 rr", "", "", false},
	} {
		facts := FactsOn(strings.Fields(c.backends)...)
		line, sure := Parse([]byte(c.script)).Assume(facts).Cluster(map[string]string{"N": "8"})
		if got := strings.Join(line.Args, " "); got != c.want || sure != c.sure {
			t.Errorf("%+v: got %q, %t", c, got, sure)
		}
	}
}

func TestVariables(t *testing.T) {
	s := Parse([]byte("sleep $A '$NO' ${B@R} # $NO\nexec sh -c 'echo $C'\n-- file --\n${D}"))
	if got, want := s.Variables(), []string{"A", "B", "C", "D"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestFormatChangesOnlyCommands(t *testing.T) {
	got := Parse([]byte("# kill\n\n[sim] ! Kill kill # kill\n-- file --\nkill\n")).Format(strings.ToUpper)
	if want := "# kill\n\n[sim] ! KILL kill # kill\n-- file --\nkill\n"; string(got) != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
