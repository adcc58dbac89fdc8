package sweep

import (
	"strings"
	"testing"

	"gossiprpc/internal/testfile"
)

func readPlot(t *testing.T, name string) string {
	t.Helper()
	return testfile.Text(t, "figures/"+name+".svg")
}

func TestTFailIsCalledATimeoutOnlyWhereItIsOne(t *testing.T) {
	const script = "cluster 4 $PROTOCOL\nawait joined\nkill node4\nawait dead node4\n"
	for detector, remark := range map[string]string{
		"brr": "", "all-to-all": "", "swim": "follow the heartbeat", "swim+2002": "follow the heartbeat", "brr+phi": "learn",
	} {
		out, err := run(t, script, "--repeat=1 --protocol="+detector, "fail=5s,30s")
		out = strings.Join(strings.Fields(out), " ")
		if err != nil || !strings.Contains(out, remark) || strings.Contains(out, "timeouts") != (remark != "") {
			t.Errorf("%s: %v, want %q in\n%s", detector, err, remark, out)
		}
		if named := strings.Contains(readPlot(t, "measure-mine"), "timeout T_fail"); named != (remark == "") {
			t.Errorf("%s: the plot calls T_fail a timeout: %t", detector, named)
		}
	}
}
