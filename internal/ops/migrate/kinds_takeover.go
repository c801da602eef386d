package migrate

// The rules in kinds are worded for a migration that hasn't begun. This file adapts them to a cluster
// in which a KRaft controller has already taken over /controller.

// rulesAfterTakeover holds the adapted rules, by kind.
var rulesAfterTakeover = buildRulesAfterTakeover()

func buildRulesAfterTakeover() map[string]*rule {
	byKind := map[string]*rule{}
	for _, original := range kinds {
		adapted := original
		// The KRaft controller may be running, so nobody may change znodes. Only files can be fixed.
		if !adapted.subject.mayBeFile() {
			adapted.fix = ""
		}
		byKind[adapted.kind] = &adapted
	}

	for _, texts := range textsAfterTakeover {
		r := byKind[texts.kind]
		r.textForOne = texts.textForOne
		r.textForMany = texts.textForMany
		r.effect = texts.effect
		r.fix = texts.fix
	}
	return byKind
}

// textsAfterTakeover replaces all four texts of the rules that would be wrong after the takeover.
var textsAfterTakeover = []rule{
	{
		kind:       "stale-migration-znode",
		textForOne: "%s shows that a migration has begun",
		effect:     "New controllers would take it for their own: they would copy nothing, and then delete every topic that they don't know, which is all of them.",
	},
	{
		kind:       "kraft-controller-epoch-too-high",
		textForOne: "%s belongs to a KRaft controller",
		effect:     "A new quorum can't take over until its epoch is higher than that controller's.",
		fix:        checkProgressAdvice,
	},
	{
		kind:       "no-broker-registered",
		textForOne: "No broker is registered in ZooKeeper",
		effect:     "That is normal once all brokers run in KRaft mode. Otherwise they are down.",
	},
	{
		kind:        "broker-not-registered",
		textForOne:  "Broker %s is not registered in ZooKeeper",
		textForMany: "Brokers are not registered in ZooKeeper: %s",
		effect:      "That is normal for a broker in KRaft mode. Otherwise it is down.",
	},
}

// checkProgressAdvice is the advice for an operator who checks a cluster whose migration has begun.
const checkProgressAdvice = "Check the migration's progress: kstate migrate status. " +
	"If you have abandoned it, that also has the steps back."
