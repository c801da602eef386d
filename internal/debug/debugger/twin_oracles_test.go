package debugger_test

import (
	"kstate/model"
)

// This file has the oracles that watch a whole round of the twin test (see twin_test.go). They report what a
// controller must never do, whatever happens to the other twin. twin_planted_test.go recognizes each oracle
// by the text of its violation.
//
// A marker is the znode that requests a topic's deletion. A stepped deletion is one that the operator has
// requested during a pause. It may erase logs only with the operator's consent.

// oracleState is what the oracles remember about a twinCluster.
type oracleState struct {
	violations []string

	// Unclean elections.
	uncleanRequested bool                                    // a client has requested one
	uncleanEnabled   bool                                    // a config has enabled them since the pause began
	uncleanChoices   map[model.TopicPartition]model.Strategy // the ones that a controller has decided on
	uncleanElections map[model.TopicPartition]model.Strategy // the ones that it has also written

	// What the operator has requested and allowed.
	operatorDeletions []string         // the topics whose deletion the operator has requested
	awaitingConsent   map[string]int64 // the czxid of each stepped deletion's marker, by topic
	steppingErasure   bool             // the command being executed is a step that may erase logs
	operatorAbandoned bool             // the operator has tried to abandon a request, anybody's

	// What deletions have destroyed, under any controller.
	erasures          map[string]erasure // by each topic's pending deletion
	erasedTopicCzxids map[string]int64   // the czxid of each topic that has had a log erased
	markersListedIn   int32              // the version of /controller_epoch when the markers were last listed
}

func newOracleState() oracleState {
	return oracleState{
		uncleanChoices:    map[model.TopicPartition]model.Strategy{},
		uncleanElections:  map[model.TopicPartition]model.Strategy{},
		awaitingConsent:   map[string]int64{},
		erasures:          map[string]erasure{},
		erasedTopicCzxids: map[string]int64{},
	}
}
