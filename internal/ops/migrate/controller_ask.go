package migrate

import (
	"context"
	"errors"
	"fmt"

	"kstate/internal/kafka/client"
	"kstate/internal/kafka/security"
	"kstate/model"
	"kstate/model/znode"
)

// This file queries a single KRaft controller: whether it runs and accepts kstate's login, whether it
// has the migration flag (zookeeper.metadata.migration.enable), and which leader it follows.
// quorum_ask.go combines the responses.

// ask queries the controller at ctrl.Address, and fills in ctrl with all that it learns, including any
// problem. If the controller turns out to be the leader, ask also returns the quorum's state, and otherwise
// nil. migration is the content of /migration, or nil.
func (ctrl *Controller) ask(ctx context.Context, c *client.Client, migration *znode.MigrationState) *Leader {
	login := logInToController(ctx, c, ctrl.Address)
	ctrl.Contact = login.contact
	ctrl.Flag = login.migrationFlag
	ctrl.metadataVersion = login.metadataVersion
	if login.err != nil {
		ctrl.Problem = login.err.Error()
		return nil
	}

	role, err := queryQuorumRole(ctx, c, ctrl.Address)
	if err != nil {
		ctrl.Problem = err.Error()
		ctrl.unready = isAuthorizerNotReady(err)
		return nil
	}
	if !role.isLeader() {
		hasResigned := role.followedID == ctrl.ID // it isn't the leader, but still names itself
		ctrl.followsNoLeader = role.followedID < 0 || hasResigned
		return nil
	}

	// Only the leader's metadata log shows whether the metadata is copied, and the migration finalized.
	ctrl.ID = role.leader.ID
	role.leader.readLog(ctx, c, ctrl, migration)
	return role.leader
}

// A controllerLogin is the result of trying to log in to a controller.
type controllerLogin struct {
	contact       Contact // whether the controller responds, and whether it rejects the login
	migrationFlag *bool   // nil if the controller didn't reveal it
	err           error   // nil if the login succeeded

	metadataVersion model.InterBrokerProtocol // model.NoIBP unless the login succeeded
}

// logInToController sends ApiVersions twice. Without a login, the response shows that the controller runs
// and whether it has the migration flag. The second request tests the login.
func logInToController(ctx context.Context, c *client.Client, address string) controllerLogin {
	versions, probeErr := c.APIVersionsBeforeLogin(ctx, address)
	insistsOnTLS := errors.Is(probeErr, client.ErrTLSOnly)
	if probeErr != nil && !insistsOnTLS {
		return controllerLogin{contact: NoAnswer, err: probeErr}
	}

	var flag *bool
	if !insistsOnTLS {
		flag = &versions.ZkMigrationReady
	}

	versions, err := c.APIVersions(ctx, address)
	switch {
	case err == nil:
		return controllerLogin{contact: Answered, migrationFlag: flag, metadataVersion: metadataVersionIn(versions)}
	case insistsOnTLS:
		return controllerLogin{contact: Refused, err: fmt.Errorf("%w (%w)", probeErr, err)}
	case errors.Is(err, context.DeadlineExceeded): // it answered the first request, and is only slow
		return controllerLogin{contact: Answered, migrationFlag: flag, err: err}
	}
	return controllerLogin{contact: Refused, migrationFlag: flag, err: explainRefusedLogin(err)}
}

// explainRefusedLogin returns the controller's own rejection of a login, or else kstate's guess at the cause.
func explainRefusedLogin(err error) error {
	if rejection, ok := errors.AsType[*security.LoginError](err); ok {
		return rejection
	}
	return fmt.Errorf("it requires another login or protocol: %w", err)
}

// A quorumRole is a controller's own view of its place in the quorum.
type quorumRole struct {
	leader     *Leader // the quorum's state, which only the leader reports
	followedID int32   // for any other controller, the ID of its leader; negative if it has none
}

func (r quorumRole) isLeader() bool { return r.leader != nil }

// queryQuorumRole finds out whether the controller at address is the leader, or else which one it follows.
func queryQuorumRole(ctx context.Context, c *client.Client, address string) (quorumRole, error) {
	leader, err := describeQuorumAt(ctx, c, address)
	if err != nil {
		return quorumRole{}, err
	}
	if leader != nil {
		return quorumRole{leader: leader}, nil
	}

	followedID, err := leaderKnownTo(ctx, c, address)
	return quorumRole{followedID: followedID}, err
}

// isAuthorizerNotReady reports whether err comes from a controller that has not yet followed a leader.
// Until it has, its authorizer fails for all but super users. Kafka: AuthorizerNotReadyException.
func isAuthorizerNotReady(err error) bool {
	nodeErr, ok := errors.AsType[*client.NodeError](err)
	return ok && nodeErr.Code == model.ErrUnknownServerError
}
