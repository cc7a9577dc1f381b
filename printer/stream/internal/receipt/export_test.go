package receipt

const RetestTime = retestTime
