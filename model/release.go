package model

// A Release is the range of Kafka releases that a cluster's brokers may be running, based on the available
// evidence. The Oldest and Newest fields are the bounds. Each holds the last protocol version of its release,
// or NoIBP if that bound is unknown. The zero value means any release from 0.11 to 3.9.
type Release struct{ Oldest, Newest InterBrokerProtocol }

// Since returns r narrowed to the releases that support version v. If even r.Newest is too old to support v,
// the result has no upper bound. The brokers may have been upgraded since that bound was determined.
func (r Release) Since(v InterBrokerProtocol) Release {
	r.Oldest = max(r.Oldest, v.lastOfRelease())
	if r.Newest < r.Oldest {
		r.Newest = NoIBP
	}
	return r
}

// Until returns r narrowed so that it ends at the release that introduced version v. It returns r
// unchanged if the brokers are already known to run a newer release.
func (r Release) Until(v InterBrokerProtocol) Release {
	if v = v.lastOfRelease(); v >= r.Oldest && (r.Newest == NoIBP || v < r.Newest) {
		r.Newest = v
	}
	return r
}

// Has reports whether every release in the range supports version v.
func (r Release) Has(v InterBrokerProtocol) bool { return r.oldest() >= v }

// Lacks reports whether no release in the range supports version v. If both Has and Lacks return
// false, support for v is unknown.
func (r Release) Lacks(v InterBrokerProtocol) bool { return r.newest() < v }

func (r Release) oldest() InterBrokerProtocol { return max(r.Oldest, IBP_0_11_0_IV2) }

func (r Release) newest() InterBrokerProtocol {
	if r.Newest == NoIBP {
		return LatestIBP
	}
	return r.Newest
}

// String returns the range as text, such as "2.8 to 3.9", or just "2.8" for a single release.
func (r Release) String() string {
	if r.oldest() >= r.newest() {
		return r.oldest().Release()
	}
	return r.oldest().Release() + " to " + r.newest().Release()
}

func (v InterBrokerProtocol) lastOfRelease() InterBrokerProtocol { return ibpByName[v.Release()] }
