package program

type labPage struct{ settingsOnly }

// Help returns the text that --help adds.
func (labPage) Help() string {
	return `Examples:
  gossiprpc lab
  gossiprpc lab --protocol rr --nodes 16
  gossiprpc lab --backend sim     a simulated cluster, without processes`
}
