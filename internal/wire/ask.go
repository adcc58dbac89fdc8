package wire

import (
	"context"

	"gossiprpc/internal/xmlrpc"
)

// ask makes a call and reads its answer. Error messages call the answer what.
func ask[T any](
	ctx context.Context, c *xmlrpc.Client, hostport, method, what string, read func(reader) T, args ...xmlrpc.Value,
) (T, error) {
	var answer, none T
	err := c.Ask(ctx, hostport, method, func(r *xmlrpc.Reader) { answer = argument(reader{r}, what, read) }, args...)
	if err != nil {
		return none, err
	}
	return answer, nil
}
