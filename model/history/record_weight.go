package history

import "kstate/model"

// A History has a memory limit, so it must know how much memory each record keeps alive. This file
// estimates the data that belongs to one record alone. For data that records share, see sharedData.
//
// All sizes are approximate. TestHistoryMemoryStaysNearLimit compares them with the actual heap.

// estimateBytes returns the size of r without the data that it may share with other records.
func (r *Record) estimateBytes() int64 {
	const recordBytes = 202
	bytes := recordBytes + estimateStepBytes(r.Step) + estimateInputBytes(r.Input)
	return int64(bytes) + r.Changed.estimateBytes() + estimateResultBytes(r.Result)
}

// estimateStepBytes returns the size that a step adds to its record, or 0 if its type isn't counted.
func estimateStepBytes(step model.Step) int {
	switch s := step.(type) {
	case *model.Elect:
		const electBytes = 300
		return electBytes

	case *model.OpenBatch:
		const batchBytes, memberBytes = 200, 48
		return batchBytes + memberBytes*min(s.Subjects, model.MembersKept)

	case *model.Log:
		return len(s.Text)

	case *model.Send:
		const sendBytes, partitionBytes = 200, 80
		if _, sharesEntries := s.Request.(*model.UpdateMetadataRequest); sharesEntries {
			return sendBytes
		}
		return sendBytes + partitionBytes*s.Request.Size()

	case *model.Call:
		const opBytes = 64
		bytes := 0
		for i := range s.Ops {
			bytes += opBytes + len(s.Ops[i].Path) + cap(s.Ops[i].Data)
		}
		return bytes
	}
	return 0
}

// estimateInputBytes returns the size that an input adds to its record, or 0 if its type isn't counted.
func estimateInputBytes(input model.Input) int {
	const inputBytes, partitionBytes, pathBytes = 100, 32, 80

	switch in := input.(type) {
	case *model.Responded:
		return inputBytes + partitionBytes*len(in.Response.Partitions)
	case *model.Remarked:
		return inputBytes + len(in.Text)
	case *Written:
		return inputBytes + len(in.What) + pathBytes*len(in.Paths)
	}
	return 0
}

// estimateBytes returns the size of z, or 0 if z is nil.
func (z *StepZnodes) estimateBytes() int64 {
	if z == nil {
		return 0
	}

	const headerBytes, changeBytes = 32, 208
	bytes := headerBytes + changeBytes*cap(z.Changes)
	for i := range z.Changes {
		bytes += len(z.Changes[i].Before.Data)
	}
	return int64(bytes)
}

// estimateResultBytes returns the size of r, or 0 if r is nil.
func estimateResultBytes(r *model.Result) int64 {
	if r == nil {
		return 0
	}

	const headerBytes, opBytes, childBytes = 64, 128, 40
	bytes := headerBytes
	for i := range r.Ops {
		bytes += opBytes + cap(r.Ops[i].Data) + childBytes*len(r.Ops[i].Children)
	}
	return int64(bytes)
}
