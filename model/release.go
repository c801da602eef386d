package model

// A ReleaseRange is the range of Kafka releases that a cluster's brokers may be running, based on the
// available evidence. The zero value means any release from 0.11 to 3.9.
type ReleaseRange struct {
	// Oldest and Newest are the inclusive bounds. Each holds the last inter-broker protocol (IBP)
	// version of its release, or NoIBP if that bound is unknown. NoIBP sorts before every version.
	Oldest, Newest InterBrokerProtocol
}

// Since returns r narrowed to the releases that support version v. If even r.Newest is too old to support v,
// the result has no upper bound. The brokers may have been upgraded since that bound was determined.
func (r ReleaseRange) Since(v InterBrokerProtocol) ReleaseRange {
	r.Oldest = max(r.Oldest, v.lastOfRelease())
	if r.Newest < r.Oldest {
		r.Newest = NoIBP
	}
	return r
}

// Until returns r narrowed so that it ends at the release that introduced version v. It returns r
// unchanged if the brokers are already known to run a newer release.
func (r ReleaseRange) Until(v InterBrokerProtocol) ReleaseRange {
	bound := v.lastOfRelease()
	if bound < r.Oldest {
		return r
	}

	if r.Newest == NoIBP || bound < r.Newest {
		r.Newest = bound
	}
	return r
}

// Has reports whether every release in the range supports version v.
func (r ReleaseRange) Has(v InterBrokerProtocol) bool { return r.lowerBound() >= v }

// Lacks reports whether no release in the range supports version v. If both Has and Lacks return
// false, support for v is unknown.
func (r ReleaseRange) Lacks(v InterBrokerProtocol) bool { return r.upperBound() < v }

// lowerBound returns r.Oldest, or the last version of 0.11 if r.Oldest is unknown or older than that.
func (r ReleaseRange) lowerBound() InterBrokerProtocol { return max(r.Oldest, IBP_0_11_0_IV2) }

// upperBound returns r.Newest, or the latest version if r.Newest is unknown.
func (r ReleaseRange) upperBound() InterBrokerProtocol {
	if r.Newest == NoIBP {
		return LatestIBP
	}
	return r.Newest
}

// String returns the range as text, such as "2.8 to 3.9", or just "2.8" for a single release.
func (r ReleaseRange) String() string {
	if r.lowerBound() >= r.upperBound() {
		return r.lowerBound().Release()
	}
	return r.lowerBound().Release() + " to " + r.upperBound().Release()
}

// lastOfRelease returns the last protocol version of the Kafka release that introduced v. For
// example, it returns 2.8-IV1 for 2.8-IV0.
func (v InterBrokerProtocol) lastOfRelease() InterBrokerProtocol { return ibpByName[v.Release()] }
