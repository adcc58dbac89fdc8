package main

import (
	"encoding/binary"
	"sync"

	"github.com/google/nftables"
	"github.com/google/nftables/expr"
	"golang.org/x/sys/unix"
)

// scale is the number of steps between the shares 0 and 1.
const scale = 1_000_000

// connection stays open. Closing it would wait until the kernel has freed the old rules, which takes seconds on a
// busy machine.
var connection = sync.OnceValues(func() (*nftables.Conn, error) { return nftables.New(nftables.AsLasting()) })

// apply replaces the rules in one transaction. It touches only its own table, because Docker keeps the rules for its
// name server in the same namespace.
func apply(r rules) error {
	c, err := connection()
	if err != nil {
		return err
	}
	table := c.AddTable(&nftables.Table{Family: nftables.TableFamilyINet, Name: "faults"}) // IPv4 and IPv6
	c.FlushTable(table)
	drop := func(name string, hook *nftables.ChainHook, match ...expr.Any) {
		chain := c.AddChain(&nftables.Chain{
			Name: name, Table: table, Type: nftables.ChainTypeFilter, Hooknum: hook, Priority: nftables.ChainPriorityFilter,
		})
		c.AddRule(&nftables.Rule{Table: table, Chain: chain, Exprs: append(match, &expr.Verdict{Kind: expr.VerdictDrop})})
	}
	if r.Unplugged {
		drop("in", nftables.ChainHookInput, notLoopback(expr.MetaKeyIIFNAME)...)
		drop("out", nftables.ChainHookOutput, notLoopback(expr.MetaKeyOIFNAME)...)
	}
	senders := map[float64][]nftables.SetElement{}
	for address, share := range r.Drop {
		senders[share] = append(senders[share], nftables.SetElement{Key: address.AsSlice()})
	}
	for share, addresses := range senders {
		set := &nftables.Set{Table: table, Anonymous: true, Constant: true, KeyType: nftables.TypeIPAddr}
		if err := c.AddSet(set, addresses); err != nil {
			return err
		}
		// The receiver drops the packets. A rule at the sender would give the sending program an error.
		// The kernel has joined fragments by then, so a datagram is lost as one packet.
		drop("in", nftables.ChainHookInput,
			&expr.Meta{Key: expr.MetaKeyNFPROTO, Register: 1},
			&expr.Cmp{Op: expr.CmpOpEq, Register: 1, Data: []byte{unix.NFPROTO_IPV4}},
			&expr.Payload{DestRegister: 1, Base: expr.PayloadBaseNetworkHeader, Offset: 12, Len: 4}, // source address
			&expr.Lookup{SourceRegister: 1, SetName: set.Name, SetID: set.ID},
			&expr.Numgen{Register: 1, Modulus: scale, Type: unix.NFT_NG_RANDOM},
			&expr.Byteorder{SourceRegister: 1, DestRegister: 1, Op: expr.ByteorderHton, Len: 4, Size: 4},
			&expr.Cmp{Op: expr.CmpOpLt, Register: 1, Data: binary.BigEndian.AppendUint32(nil, uint32(share*scale))})
	}
	return c.Flush()
}

func notLoopback(device expr.MetaKey) []expr.Any {
	return []expr.Any{
		&expr.Meta{Key: device, Register: 1},
		&expr.Cmp{Op: expr.CmpOpNeq, Register: 1, Data: []byte("lo\x00")},
	}
}
