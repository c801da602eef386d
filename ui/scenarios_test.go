package ui

// This file has scenarios for startScenario that several tests share. docs/scenarios.md describes the
// language. In short, "assignment 1,2;2,3" lists the replicas of each partition, "3x3" is three
// partitions of three replicas, and the steps under "start:" run before the test begins.

// threeByThreeScenario is a healthy cluster in which each of three brokers leads one partition.
const threeByThreeScenario = `brokers 3
topic orders assignment 1,2,3;2,3,1;3,1,2
start:
 wait idle
`

// threeTopicsScenario is a healthy cluster in which one topic allows unclean elections.
const threeTopicsScenario = `brokers 4
topic orders assignment 1,2,3;2,3,4;3,4,1
topic clicks assignment 1,2;2,3;4,1
topic visits assignment 1,2;3,4 config unclean.leader.election.enable=true
start:
 wait idle
`

// jobsScenario is a healthy cluster in which broker 1 leads both partitions. Its lag
// (replica.lag.time.max.ms) is so long that leaders don't shrink their ISRs on their own during a test.
const jobsScenario = `brokers 4
topic orders assignment 1,2,3;1,3,4
lag 1m
start:
 wait idle
`

// deadBrokerScenario has lost broker 3, which has a replica of each partition.
const deadBrokerScenario = `brokers 3
topic orders 3x3
start:
 wait idle
 kill broker 3
 expect eventually broker 3 down
 wait idle
`

// twoOfflineScenario has two offline partitions whose only live replica is not in sync.
const twoOfflineScenario = `brokers 2
topic u assignment 1,2;1,2
start:
 wait idle
 kill broker 2
 expect eventually isr u-1 1
 kill broker 1
 expect eventually broker 1 down
 start broker 2
 expect eventually replica u-1@2 Online
 wait idle
`

// In threeLeadersToRestoreScenario, a preferred election would move all three leaders back to broker 1.
const threeLeadersToRestoreScenario = `brokers 2
topic orders assignment 1,2;1,2;1,2
start:
 wait idle
 restart broker 1
 expect eventually isr orders-0 2,1
 expect eventually isr orders-1 2,1
 expect eventually isr orders-2 2,1
 wait idle
`
