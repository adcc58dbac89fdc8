package syntax

// EarlierCaseNote is about a slip that shows only in a run. Each command that runs the script must pass it on.
const EarlierCaseNote = `a result was checked although a later test case had begun; "await results" takes only ` +
	`the oldest unread result, so write it for each case that ends, and check that case before the next one begins`
