//! A promoter's pages: concerts and their form, halls, codes, messages and revenue.

pub(crate) mod cancellation_page;
pub(crate) mod codes_page;
pub(crate) mod concert_form;
pub(crate) mod concert_page;
pub(crate) mod concerts_page;
pub(crate) mod drafts;
pub(crate) mod halls_page;
pub(crate) mod house_seats;
pub(crate) mod messages_page;
pub(crate) mod pictures;
pub(crate) mod queue_end;
pub(crate) mod report_page;
pub(crate) mod revenue_page;
pub(crate) mod seats_page;
pub(crate) mod share_page;
mod waiting_list;
