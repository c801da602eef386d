package model

// NeedsMomentInALongRun is NeedsMoment as if each run were long, so that small clusters are rebuilt, too.
func (h *History) NeedsMomentInALongRun(r *Record) bool {
	return h.n%historyChunk == 0 || !h.continues(r)
}
