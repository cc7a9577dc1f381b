package tsc

const MaxMarkerTries = maxMarkerTries
