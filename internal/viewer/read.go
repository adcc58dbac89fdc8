package viewer

import (
	"encoding/json"
	"fmt"
	"math"
	"time"
)

// ReadLine parses a line of a stream. The event is nil if its kind is unknown.
func ReadLine(line []byte) (time.Duration, Event, error) {
	var head struct {
		At   float64 `json:"t"`
		Kind string  `json:"k"`
	}
	if err := json.Unmarshal(line, &head); err != nil {
		return 0, nil, fmt.Errorf("event: %w", err)
	}
	at := time.Duration(math.Round(head.At*1e6)) * time.Microsecond
	read, known := kinds[head.Kind]
	if !known {
		return at, nil, nil
	}
	e, err := read(line)
	if err != nil {
		return at, nil, fmt.Errorf("event %s at %v: %w", head.Kind, at, err)
	}
	return at, e, nil
}

// kinds maps each kind of event to its parser.
var kinds = map[string]func([]byte) (Event, error){
	Run{}.kind(): as[Run], Node{}.kind(): as[Node], Machines{}.kind(): as[Machines], Gone{}.kind(): as[Gone], Start{}.kind(): as[Start],
	Act{}.kind(): as[Act], Groups{}.kind(): as[Groups], Send{}.kind(): as[Send], CallEnd{}.kind(): as[CallEnd], Heard{}.kind(): as[Heard],
	Opinion{}.kind(): as[Opinion], Decision{}.kind(): as[Decision], Beat{}.kind(): as[Beat], Cell{}.kind(): as[Cell], Row{}.kind(): as[Row],
	Voice{}.kind(): as[Voice], Verdict{}.kind(): as[Verdict], Settings{}.kind(): as[Settings], Trouble{}.kind(): as[Trouble],
	Deaf{}.kind(): as[Deaf], Away{}.kind(): as[Away], Note{}.kind(): as[Note],
	Faults{}.kind(): as[Faults], Status{}.kind(): as[Status], Handover{}.kind(): as[Handover],
	Case{}.kind(): as[Case], Log{}.kind(): as[Log], EndOfRun{}.kind(): as[EndOfRun],
}

func as[E Event](line []byte) (Event, error) {
	var e E
	err := json.Unmarshal(line, &e)
	return e, err
}
