package model

// Release is the range of Kafka releases that a cluster's brokers may run, as far as anything
// shows it. A release is named by its last protocol version. A bound is NoIBP if nothing is known
// of it, so the zero value is any release from 0.11 to 3.9.
type Release struct{ Oldest, Newest InterBrokerProtocol }

// Since narrows the range to releases that have version v. Such a sign of a newer release beats
// the signs of an older one, which an upgrade may have left behind.
func (r Release) Since(v InterBrokerProtocol) Release {
	r.Oldest = max(r.Oldest, v.lastOfRelease())
	if r.Newest < r.Oldest {
		r.Newest = NoIBP
	}
	return r
}

// Until narrows the range to the release of version v and older ones, unless it is known to be
// newer.
func (r Release) Until(v InterBrokerProtocol) Release {
	if v = v.lastOfRelease(); v >= r.Oldest && (r.Newest == NoIBP || v < r.Newest) {
		r.Newest = v
	}
	return r
}

// Has tells whether every release of the range has version v.
func (r Release) Has(v InterBrokerProtocol) bool { return r.oldest() >= v }

// Lacks tells whether no release of the range has version v. If neither Has nor Lacks is true,
// it is not known.
func (r Release) Lacks(v InterBrokerProtocol) bool { return r.newest() < v }

func (r Release) oldest() InterBrokerProtocol { return max(r.Oldest, IBP_0_11_0_IV2) }

func (r Release) newest() InterBrokerProtocol {
	if r.Newest == NoIBP {
		return LatestIBP
	}
	return r.Newest
}

// String is the range, as in 2.8 to 3.9.
func (r Release) String() string {
	if r.oldest() >= r.newest() {
		return r.oldest().Release()
	}
	return r.oldest().Release() + " to " + r.newest().Release()
}

func (v InterBrokerProtocol) lastOfRelease() InterBrokerProtocol { return ibpByName[v.Release()] }
