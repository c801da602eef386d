package journal

import "fmt"

// A recordAssembler turns a recording's lines into records, and checks that none are missing.
//
// Most records have one line. A call or result with more than maxOpsPerLine operations states their
// total on its first line, and is complete once its continuation lines have supplied that many.
type recordAssembler struct {
	nextNumber uint64 // the number that the next record must have; 0 before the first record

	partial      *Record // the record that is waiting for continuation lines, or nil
	partialTotal int     // how many operations or results partial has when it is complete
}

// lastNumber returns the latest record number that was read, or 0 if there is none.
func (a *recordAssembler) lastNumber() uint64 {
	if a.nextNumber == 0 {
		return 0
	}
	return a.nextNumber - 1
}

// addLine processes the next line. It returns the record that the line completes, or nil.
func (a *recordAssembler) addLine(line *rawLine) (*Record, error) {
	if line.More != "" {
		return a.continueRecord(line)
	}
	return a.startRecord(line)
}

func (a *recordAssembler) startRecord(line *rawLine) (*Record, error) {
	if rec := a.partial; rec != nil {
		have := max(len(rec.Ops), len(rec.Result.Ops))
		return nil, fmt.Errorf("record %d has %d of its %d parts", rec.N, have, a.partialTotal)
	}
	if a.nextNumber > 0 && line.N != a.nextNumber {
		return nil, fmt.Errorf("record %d follows where %d should: records are missing, and no gap record says why",
			line.N, a.nextNumber)
	}

	rec, err := decodeRecord(line)
	if err != nil {
		return nil, fmt.Errorf("record %d: %w", line.N, err)
	}
	a.nextNumber = rec.To + 1

	if rec.hasFewerOpsThan(line.Total) {
		a.partial = rec
		a.partialTotal = line.Total
		return nil, nil
	}
	return rec, nil
}

func (a *recordAssembler) continueRecord(line *rawLine) (*Record, error) {
	rec := a.partial
	if rec == nil && a.nextNumber == 0 {
		return nil, nil // the record began in a file that no longer exists, so skip it
	}
	if rec == nil || line.N != rec.N {
		return nil, fmt.Errorf("a part of record %d follows record %d", line.N, a.lastNumber())
	}

	if err := rec.addOps(line.Ops); err != nil {
		return nil, fmt.Errorf("record %d: %w", line.N, err)
	}
	if err := rec.addOpResults(line.Results); err != nil {
		return nil, fmt.Errorf("record %d: %w", line.N, err)
	}

	if rec.hasFewerOpsThan(a.partialTotal) {
		return nil, nil
	}
	a.partial = nil
	return rec, nil
}

// hasFewerOpsThan reports whether rec is a call or a result that has fewer than total operations.
func (rec *Record) hasFewerOpsThan(total int) bool {
	switch rec.Kind {
	case Taken:
		// A Send step has a total too, but it counts partitions and has no continuation lines.
		return rec.Ops != nil && len(rec.Ops) < total
	case Result:
		return len(rec.Result.Ops) < total
	}
	return false
}
