package cli

import (
	"kstate/internal/ops/admin"
	"kstate/model"
	"kstate/model/command"
)

// changeReport is the --json output of a command that changes the cluster.
type changeReport struct {
	Plan      *planJSON                `json:"plan"`
	DryRun    bool                     `json:"dry_run"`
	Written   *bool                    `json:"written"` // nil if unknown
	Outcome   *outcomeJSON             `json:"outcome"`
	Elections map[string]*electionJSON `json:"elections,omitempty"`
	Throttle  *throttleJSON            `json:"throttle,omitempty"`
	leadersReport
	failureJSON
}

type planJSON struct {
	What      string              `json:"what"`
	Source    string              `json:"source"`
	Context   string              `json:"context,omitempty"`
	ClusterID string              `json:"cluster_id"`
	Verdict   planVerdict         `json:"verdict"`
	Assumed   []string            `json:"assumed,omitempty"`
	Writes    []admin.WriteRecord `json:"writes"`
	Request   []string            `json:"request,omitempty"`
	Checks    []checkJSON         `json:"checks"`
	Nothing   string              `json:"nothing,omitempty"`
	Expect    []string            `json:"expect"`
	Notes     []string            `json:"notes"`
	Warnings  []string            `json:"warnings"`

	ThrottleWrites []admin.WriteRecord `json:"throttle_writes,omitempty"`
}

type checkJSON struct {
	What string `json:"what"`
	OK   bool   `json:"ok"`
	Saw  string `json:"saw"`
}

type outcomeJSON struct {
	State string `json:"state"`
	Text  string `json:"text"`
}

func planAsJSON(plan *command.Plan) *planJSON {
	// The lists without omitempty must be encoded as [] rather than null.
	j := &planJSON{
		What:      plan.What,
		Source:    plan.Source,
		Context:   plan.Context,
		ClusterID: plan.ClusterID,
		Verdict:   verdictOfPlan(plan),
		Assumed:   plan.Assumed,
		Writes:    []admin.WriteRecord{},
		Request:   plan.Request,
		Checks:    []checkJSON{},
		Nothing:   plan.Nothing,
		Expect:    plan.ExpectedLines(),
		Notes:     append([]string{}, plan.AllNotes()...),
		Warnings:  plan.WarningTexts(),
	}
	for i := range plan.Writes {
		j.Writes = append(j.Writes, admin.NewWriteRecord(&plan.Writes[i]))
	}
	for i := range plan.ThrottleWrites {
		j.ThrottleWrites = append(j.ThrottleWrites, admin.NewWriteRecord(&plan.ThrottleWrites[i]))
	}
	for _, check := range plan.Checks {
		j.Checks = append(j.Checks, checkJSON(check))
	}
	return j
}

// A planVerdict summarizes a plan in the JSON output, so that a script can decide whether to pass --yes.
type planVerdict string

const (
	planRefused        planVerdict = "refused"
	planChangesNothing planVerdict = "nothing-to-do"
	planUnderWay       planVerdict = "in-progress"
)

// riskVerdicts has the verdict for each command.Plan.Risk. It applies if the plan would write something.
var riskVerdicts = [...]planVerdict{
	command.Untested:          "not-tested",
	command.NoDataLoss:        "no-data-loss",
	command.NoDataLossAssumed: "depends-on-assumption",
	command.MayLoseData:       "may-lose-data",
}

func verdictOfPlan(p *command.Plan) planVerdict {
	switch {
	case p.Refused() != "":
		return planRefused
	case admin.UnderWay(p):
		return planUnderWay
	case p.Nothing != "":
		return planChangesNothing
	}
	return riskVerdicts[p.Risk]
}

// electionJSON is the result of the election for one partition.
type electionJSON struct {
	Leader   *int32  `json:"leader"` // nil if there is none
	ISR      []int32 `json:"isr"`
	Error    *string `json:"error"`
	Why      string  `json:"why,omitempty"`
	Verified bool    `json:"verified,omitempty"` // the broker has confirmed that it is the leader
}

func electionAsJSON(outcome *admin.ElectionOutcome) *electionJSON {
	j := &electionJSON{ISR: outcome.ISR, Why: outcome.Why, Verified: outcome.Verified}
	if outcome.Leader != model.NoLeader {
		j.Leader = &outcome.Leader
	}
	if outcome.Error != "" {
		j.Error = &outcome.Error
	}
	return j
}

// leadersReport holds the changeReport fields that describe leader elections and replica
// reordering. Its maps are keyed by partition name.
type leadersReport struct {
	Partitions map[string]partitionJSON `json:"partitions,omitzero"` // the planned state of those that change
	Brokers    []command.BrokerLeaders  `json:"leaders,omitempty"`
	LeftOut    map[string]string        `json:"left_out,omitempty"` // why the plan skips a partition
	Missed     map[string]string        `json:"not_done,omitempty"` // why a planned change wasn't made
	OrderFile  string                   `json:"order_file,omitempty"`
}

type partitionJSON struct {
	Replicas []int32 `json:"replicas"`
	Leader   *int32  `json:"leader"`
}

// leadersAsJSON describes a plan's effect on leaders. The result is empty for other kinds of plans.
func leadersAsJSON(plan *command.Plan) leadersReport {
	if plan.Leaders == nil {
		return leadersReport{}
	}
	r := leadersReport{Partitions: map[string]partitionJSON{}, LeftOut: map[string]string{}}
	if plan.Refused() != "" {
		return r
	}

	r.Brokers = plan.Leaders.Brokers
	r.OrderFile = plan.OrderFile
	for i := range plan.Leaders.Changes {
		change := &plan.Leaders.Changes[i]
		if change.Leader == change.OldLeader && !change.Reorders() {
			continue
		}
		partition := partitionJSON{Replicas: change.To}
		if change.Leader != model.NoLeader {
			partition.Leader = &change.Leader
		}
		r.Partitions[change.TopicPartition.String()] = partition
	}

	for _, skip := range plan.Leaders.Skips {
		for _, tp := range skip.Partitions {
			r.LeftOut[tp.String()] = skip.Why
		}
	}
	return r
}
