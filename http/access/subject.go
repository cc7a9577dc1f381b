package access

import (
	"printq/printer/ticket"
	"printq/queue/queuepb"
)

// A subject is what a command is about.
type subject struct {
	message any    // the command's body
	job     uint64 // 0: none
	printer string // the printer, or where the job goes; empty: none, or the job's own
	prints  bool   // it prints the job's document or opens the cash drawer there, so the caller must be allowed to print there
	forced  bool   // it ends an attempt without asking the device
	why     string
	// The other printer of a change of route.
	aliasOf, redirectTo string
}

func subjectOf(cmd *queuepb.Command) subject {
	switch b := cmd.Body.(type) {
	case *queuepb.Command_Submit:
		return subject{message: b.Submit, printer: b.Submit.Printer}
	case *queuepb.Command_CreateJob:
		return subject{message: b.CreateJob, printer: b.CreateJob.Printer}
	case *queuepb.Command_AttachDocument:
		return subject{message: b.AttachDocument, job: b.AttachDocument.Job}
	case *queuepb.Command_CloseJob:
		return subject{message: b.CloseJob, job: b.CloseJob.Job}
	case *queuepb.Command_SetJob:
		return subject{message: b.SetJob, job: b.SetJob.Job, prints: ticket.Of(b.SetJob.Options).Asks(ticket.CashDrawer)}
	case *queuepb.Command_Cancel:
		return subject{message: b.Cancel, job: b.Cancel.Job, forced: b.Cancel.Force}
	case *queuepb.Command_Hold:
		return subject{message: b.Hold, job: b.Hold.Job, forced: b.Hold.Force}
	case *queuepb.Command_Release:
		return subject{message: b.Release, job: b.Release.Job, printer: b.Release.At, prints: b.Release.At != ""}
	case *queuepb.Command_Reorder:
		return subject{message: b.Reorder, job: b.Reorder.Job}
	case *queuepb.Command_Resolve:
		return subject{message: b.Resolve, job: b.Resolve.Job}
	case *queuepb.Command_StepAside:
		return subject{message: b.StepAside, job: b.StepAside.Job}
	case *queuepb.Command_Move:
		return subject{message: b.Move, job: b.Move.Job, printer: b.Move.Printer}
	case *queuepb.Command_Reprint:
		return subject{message: b.Reprint, job: b.Reprint.Job, printer: b.Reprint.Printer, prints: true, why: b.Reprint.Cause.GetWhy()}
	case *queuepb.Command_ReadDocument:
		return subject{message: b.ReadDocument, job: b.ReadDocument.Job, why: b.ReadDocument.Cause.GetWhy()}
	case *queuepb.Command_SetPrinter:
		return subject{message: b.SetPrinter, printer: b.SetPrinter.Name, aliasOf: b.SetPrinter.Settings.GetAliasOf()}
	case *queuepb.Command_RedirectPrinter:
		return subject{message: b.RedirectPrinter, printer: b.RedirectPrinter.Name, redirectTo: b.RedirectPrinter.To}
	case *queuepb.Command_RemovePrinter:
		return subject{message: b.RemovePrinter, printer: b.RemovePrinter.Name}
	case *queuepb.Command_PausePrinter:
		return subject{message: b.PausePrinter, printer: b.PausePrinter.Name}
	case *queuepb.Command_ResumePrinter:
		return subject{message: b.ResumePrinter, printer: b.ResumePrinter.Name}
	case *queuepb.Command_AdoptPrinter:
		return subject{message: b.AdoptPrinter, printer: b.AdoptPrinter.Name}
	case *queuepb.Command_CheckPrinter:
		return subject{message: b.CheckPrinter, printer: b.CheckPrinter.Printer}
	case *queuepb.Command_SetAccepting:
		return subject{message: b.SetAccepting, printer: b.SetAccepting.Printer}
	case *queuepb.Command_DescribePrinter:
		return subject{message: b.DescribePrinter, printer: b.DescribePrinter.Printer}
	case *queuepb.Command_CancelUnstored:
		return subject{message: b.CancelUnstored, printer: b.CancelUnstored.Printer}
	case *queuepb.Command_HoldNew:
		return subject{message: b.HoldNew, printer: b.HoldNew.Printer}
	case *queuepb.Command_AllowNetwork:
		return subject{message: b.AllowNetwork, printer: b.AllowNetwork.Printer}
	case *queuepb.Command_Subscribe:
		return subject{message: b.Subscribe}
	case *queuepb.Command_Renew:
		return subject{message: b.Renew}
	case *queuepb.Command_Unsubscribe:
		return subject{message: b.Unsubscribe}
	case *queuepb.Command_Seen:
		return subject{message: b.Seen}
	case *queuepb.Command_SetDefault: // it changes a second printer, the one that was the default
		return subject{message: b.SetDefault}
	case *queuepb.Command_PromoteAlias: // it changes every printer that leads to the same devices
		return subject{message: b.PromoteAlias}
	case *queuepb.Command_AddToken:
		return subject{message: b.AddToken}
	case *queuepb.Command_RevokeToken:
		return subject{message: b.RevokeToken}
	case *queuepb.Command_AddSignInCode:
		return subject{message: b.AddSignInCode}
	case *queuepb.Command_ChangeRole:
		return subject{message: b.ChangeRole}
	case *queuepb.Command_BlockPerson:
		return subject{message: b.BlockPerson}
	case *queuepb.Command_SignOutPerson:
		return subject{message: b.SignOutPerson}
	case *queuepb.Command_ChangeGroupRole:
		return subject{message: b.ChangeGroupRole}
	case *queuepb.Command_InviteMember:
		return subject{message: b.InviteMember}
	case *queuepb.Command_JoinMember:
		return subject{message: b.JoinMember}
	case *queuepb.Command_RemoveMember:
		return subject{message: b.RemoveMember}
	case *queuepb.Command_RenewAuthority:
		return subject{message: b.RenewAuthority}
	case *queuepb.Command_SetLog:
		return subject{message: b.SetLog}
	case *queuepb.Command_PinLeader:
		return subject{message: b.PinLeader}
	case *queuepb.Command_ConfirmAccess:
		return subject{message: b.ConfirmAccess}
	case *queuepb.Command_ConfirmClock:
		return subject{message: b.ConfirmClock}
	case *queuepb.Command_HoldVersion:
		return subject{message: b.HoldVersion}
	case *queuepb.Command_RecordBackup:
		return subject{message: b.RecordBackup}
	case *queuepb.Command_AddTarget:
		return subject{message: b.AddTarget}
	case *queuepb.Command_RemoveTarget:
		return subject{message: b.RemoveTarget}
	case *queuepb.Command_ResumeTarget:
		return subject{message: b.ResumeTarget}
	case *queuepb.Command_InviteSite:
		return subject{message: b.InviteSite}
	case *queuepb.Command_RemoveSite:
		return subject{message: b.RemoveSite}
	}
	return subject{} // what no client may do
}
