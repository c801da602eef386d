package migrate

import (
	"slices"
	"strings"
)

// This file checks super.users, the users that bypass all ACLs. Each KRaft node needs those of the
// current brokers, which are the brokers whose settings the cluster enforces at present.
//
// c.add takes a finding's kind, which supplies default texts (see kinds.go), and its subject.

// The kinds of findings about super users.
const (
	kindSuperUsersMissing     = "super-users-missing"
	kindMoreSuperUsers        = "more-super-users"
	kindSuperUsersCommas      = "super-users-commas"
	kindControllerUserRefused = "controller-user-refused"
)

// superUsers returns p's super.users. They are unknown if the setting has a placeholder, or if p is a
// running broker that withholds them.
func (p *Process) superUsers() (users []string, known bool) {
	value, known := mustFindCarriedSetting(superUsersSetting).valueIn(p)
	return principals(value), known
}

// allowsEveryoneIfNoACL reports whether p has allow.everyone.if.no.acl.found=true.
func (p *Process) allowsEveryoneIfNoACL() bool {
	value, _ := mustFindCarriedSetting(allowEveryoneSetting).valueIn(p)
	return value == "true"
}

// checkSuperUsersAreSet reports a controller that would reject its own cluster for lack of
// super users. Until it has read the metadata log it admits only super users, so the voters can't
// elect a leader. Also, the brokers' ACLs aren't copied until the brokers have registered.
// Kafka: StandardAuthorizerData.authorize.
func (c *carriedChecker) checkSuperUsersAreSet(p *Process) {
	if !p.isController() || p.authorizer() != standardAuthorizer {
		return
	}
	if users, known := p.superUsers(); !known || len(users) > 0 {
		return
	}
	if len(p.voters()) <= 1 && p.allowsEveryoneIfNoACL() {
		return // a single voter needs no votes from others, and it admits the brokers
	}

	// The fix suggests the first broker's super users, if it has any.
	f := c.add(kindSuperUsersMissing, p.Name).about(superUsersSetting)
	onBrokers := mustFindCarriedSetting(superUsersSetting).distinctValuesIn(c.currentBrokers)
	if len(onBrokers) > 0 && onBrokers[0] != "" {
		f.fixBySetting(superUsersSetting, onBrokers[0])
	}
}

// compareSuperUsers compares p's super users with those of the current brokers.
func (c *checker) compareSuperUsers(p *Process, ownUsers, brokersUsers []string) {
	missing := without(brokersUsers, ownUsers)
	extra := without(ownUsers, brokersUsers)
	lacksAll := len(missing) > 0 && len(missing) == len(brokersUsers)

	// The suggested value keeps p's users, because the controllers may need their own.
	suggested := strings.Join(slices.Concat(ownUsers, missing), ";")

	switch {
	case lacksAll && p.isController():
		c.add(kindSuperUsersMissing, p.Name).fixBySetting(superUsersSetting, suggested)
	case lacksAll: // a broker's file takes effect later than a controller's
		c.add(kindSuperUsersMissing, p.Name).fixBySetting(superUsersSetting, suggested).atStage(brokerRestarts)
	case len(missing) > 0:
		c.addSettingDiffers(p, mustFindCarriedSetting(superUsersSetting)).
			because("super.users lacks "+strings.Join(missing, ", ")).
			fixBySetting(superUsersSetting, suggested)
	}

	if len(extra) > 0 {
		c.add(kindMoreSuperUsers, p.Name).because(strings.Join(extra, ", ")).about(superUsersSetting)
	}
}

// checkSuperUsersSeparator reports super users that are separated by commas, where Kafka needs semicolons.
func (c *checker) checkSuperUsersSeparator(p *Process) {
	if p.usesAnyAuthorizer() && commaBetweenUsers.MatchString(p.Settings[superUsersSetting]) {
		c.add(kindSuperUsersCommas, p.Name).about(superUsersSetting)
	}
}
