// Command joins makes three members of the library, kills one, and prints who has failed. It is a
// module of its own, like a user's program.
package main

import (
	"context"
	"fmt"
	"log"
	"time"

	"gossiprpc/gossipnode/member"
)

func main() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	var all []*member.Cluster
	for _, name := range []string{"first", "second", "third"} {
		c := member.Config{Name: "127.0.0.1:0", Meta: name}
		if len(all) > 0 {
			c.Seeds = []string{all[0].Name()}
		}
		one, err := member.Join(ctx, c)
		if err != nil {
			log.Fatal(err)
		}
		defer one.Close()
		all = append(all, one)
	}
	for {
		select {
		case e := <-all[0].Events():
			switch {
			case e.Meta == "third" && e.State == member.Joined:
				if err := all[2].Close(); err != nil {
					log.Fatal(err)
				}
			case e.State == member.Failed:
				fmt.Println(e.Meta, "has", e.State)
				return
			}
		case <-ctx.Done():
			log.Fatal(ctx.Err())
		}
	}
}
