package journal

import (
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"kstate/model"
)

// decodeRecord decodes the first line of a record. If the record has continuation lines, the caller
// must pass their contents to addOps and addOpResults.
func decodeRecord(line *rawLine) (*Record, error) {
	rec := &Record{
		N:              line.N,
		To:             max(line.N, line.To),
		At:             line.At,
		Event:          line.Event,
		AdminRequestID: line.AdminRequestID,
		Text:           line.Text,
		raw:            line,
	}
	if line.Gap != nil {
		rec.To = line.Gap.To
	}

	var err error
	switch {
	case line.Input != "":
		rec.Kind = Input
		err = rec.decodeInput(line)
	case line.Step != "":
		rec.Kind = Taken
		err = rec.decodeStep(line)
	case line.ResultOf > 0:
		rec.Kind = Result
		err = rec.decodeResultLine(line)
	case line.Command != "":
		rec.Kind = Command
		rec.Text = line.Command
	case line.Notice != "":
		rec.Kind = Notice
		rec.Text = line.Notice
	case line.Gap != nil:
		rec.Kind = Gap
		rec.Gap = line.Gap
		rec.Text = fmt.Sprintf("records %d to %d are missing: %s", line.Gap.From, line.Gap.To, line.Gap.Why)
	case line.Engine != nil:
		rec.Kind = Engine
		rec.Settings = line.Engine
	default:
		err = errors.New("this kstate does not know its kind")
	}
	if err != nil {
		return nil, err
	}
	return rec, nil
}

// decodeStep decodes a step, along with its result if that is on the same line.
func (rec *Record) decodeStep(line *rawLine) error {
	rec.Step = line.Step
	rec.Moves = max(1, line.Moves)
	rec.Purpose = line.Purpose
	rec.Settled = line.Settled || line.Result != nil
	rec.Inferred = line.Inferred
	rec.Result.At = line.At

	if line.Subjects != nil {
		if err := rec.decodeTransitions(line); err != nil {
			return err
		}
	}
	if err := rec.addOps(line.Ops); err != nil {
		return err
	}
	if line.Result != nil {
		return rec.decodeResult(line.Result)
	}
	return nil
}

// decodeTransitions decodes a run of state transitions. Its subjects alternate between a topic and
// that topic's partitions, so ["a", "0 1", "b", "0"] expands to a-0, a-1 and b-0.
func (rec *Record) decodeTransitions(line *rawLine) error {
	if err := json.Unmarshal(line.From, &rec.From); err != nil {
		return err
	}
	rec.Into = line.Into
	rec.Text = line.Reason

	for i := 0; i+1 < len(line.Subjects); i += 2 {
		topic, partitions := line.Subjects[i], line.Subjects[i+1]
		for partition := range strings.FieldsSeq(partitions) {
			rec.Subjects = append(rec.Subjects, topic+"-"+partition)
		}
	}
	if len(rec.Subjects) != rec.Moves {
		return fmt.Errorf("%d subjects of %d moves", len(rec.Subjects), rec.Moves)
	}
	return nil
}

// decodeResultLine decodes a result that has a line of its own.
func (rec *Record) decodeResultLine(line *rawLine) error {
	rec.Of = line.ResultOf

	var id string
	if line.ID != nil {
		if err := json.Unmarshal(line.ID, &id); err != nil {
			return err
		}
	}
	return rec.decodeResult(&rawResult{At: line.At, ID: id, rawOutcome: line.rawOutcome})
}

func (rec *Record) decodeResult(raw *rawResult) error {
	rec.Result.At = raw.At

	var err error
	if rec.Result.Code, err = parseCode(raw.Code); err != nil {
		return err
	}
	if raw.ID != "" {
		if rec.Result.ID, err = model.ParseUuid(raw.ID); err != nil {
			return err
		}
	}

	// Preserve the difference between an empty list and none.
	if raw.Results != nil {
		rec.Result.Ops = make([]model.OpResult, 0, len(raw.Results))
	}
	return rec.addOpResults(raw.Results)
}

// addOps decodes ZooKeeper operations and appends them to rec.Ops.
func (rec *Record) addOps(ops []rawOp) error {
	for i := range ops {
		raw := &ops[i]
		kind, err := parseOpKind(raw.Op)
		if err != nil {
			return err
		}

		rec.Ops = append(rec.Ops, model.Op{
			Kind:       kind,
			Path:       raw.Path,
			Watch:      raw.Watch,
			Ephemeral:  raw.Ephemeral,
			Sequential: raw.Sequential,
			Version:    raw.Version,
			Data:       raw.bytes(),
		})
	}
	return nil
}

// addOpResults decodes the results of ZooKeeper operations and appends them to rec.Result.Ops.
func (rec *Record) addOpResults(results []rawOpResult) error {
	for i := range results {
		raw := &results[i]
		result := model.OpResult{Data: raw.bytes(), Children: raw.Children}

		var err error
		if result.Code, err = parseCode(raw.Code); err != nil {
			return err
		}
		if result.Check, err = parseCode(raw.Check); err != nil {
			return err
		}
		if result.Stat, err = parseStat(raw.Stat); err != nil {
			return err
		}
		rec.Result.Ops = append(rec.Result.Ops, result)
	}
	return nil
}

func parseOpKind(name string) (model.OpKind, error) {
	for kind := model.OpGet; kind <= model.OpCheck; kind++ {
		if kind.String() == name {
			return kind, nil
		}
	}
	return 0, fmt.Errorf("%q is not an operation", name)
}

// parseCode parses a ZooKeeper error code, given by name or by number. An omitted code means OK.
func parseCode(text string) (model.Code, error) {
	if text == "" {
		return model.CodeOK, nil
	}
	if n, err := strconv.ParseInt(text, 10, 32); err == nil {
		return model.Code(n), nil
	}
	return model.ParseCode(text)
}

// parseStat converts an array of numbers in ZooKeeper's field order. An omitted array is the zero Stat.
func parseStat(fields []int64) (model.Stat, error) {
	const statFields = 10
	if fields == nil {
		return model.Stat{}, nil
	}
	if len(fields) != statFields {
		return model.Stat{}, fmt.Errorf("a Stat of %d numbers", len(fields))
	}

	return model.Stat{
		Czxid:          fields[0],
		Mzxid:          fields[1],
		Ctime:          fields[2],
		Mtime:          fields[3],
		Version:        int32(fields[4]),
		CVersion:       int32(fields[5]),
		AVersion:       int32(fields[6]),
		EphemeralOwner: fields[7],
		NumChildren:    int32(fields[8]),
		Pzxid:          fields[9],
	}, nil
}
